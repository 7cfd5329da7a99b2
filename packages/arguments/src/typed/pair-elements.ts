/**
 * Guesses which element of a given list has become which element of a schema's output. The schema may have sorted or filtered the list, and
 * renamed or changed fields. So elements are recognised by the fields whose values the output still has, and equal ones keep their order.
 */
import { isObject } from './outputs.js';

/** The values of one field in a list, by the index of their element. */
type Column = Map<number, string>;

/** Deeper fields are not looked at, so that nested lists and circular outputs cost no more than flat ones. */
const levelsMax = 3;

/** Returns pairs of an index in `given` and an index in `output`. An element that cannot be recognised is in no pair. */
export function pairElements(given: readonly unknown[], output: readonly unknown[]): [number, number][] {
  const givenColumns = columnsOf(given);
  const outputColumns = columnsOf(output);
  const renamed = new Map<string | undefined, Column>();
  for (const [name, column] of givenColumns) {
    if (!outputColumns.has(name)) for (const value of column.values()) renamed.set(value, column);
  }

  const givenKeys = given.map(() => '');
  const outputKeys = output.map(() => '');
  for (const [name, column] of outputColumns) {
    const source = givenColumns.get(name) ?? renamed.get(column.values().next().value);
    if (source === undefined || source.size - column.size > given.length - output.length) continue;
    if (!includesAll(source, column)) continue;
    for (const [index, value] of source) givenKeys[index]! += `${name}=${value},`;
    for (const [index, value] of column) outputKeys[index]! += `${name}=${value},`;
  }

  const outputIndexes = groupBy(outputKeys.keys(), (index) => outputKeys[index]!);
  return [...groupBy(givenKeys.keys(), (index) => givenKeys[index]!)].flatMap(([key, indexes]) => {
    const partners = outputIndexes.get(key);
    if (partners?.length !== indexes.length) return [];
    return indexes.map((index, place): [number, number] => [index, partners[place]!]);
  });
}

export function groupBy<Item>(items: Iterable<Item>, keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return groups;
}

function columnsOf(list: readonly unknown[]): Map<string, Column> {
  const columns = new Map<string, Column>();
  const add = (index: number, name: string, value: unknown, levels: number): void => {
    if (isObject(value) || Array.isArray(value)) {
      if (levels === 0) return;
      for (const [step, part] of Object.entries(value)) add(index, `${name}.${step}`, part, levels - 1);
    } else if (value !== undefined) {
      columns.set(name, (columns.get(name) ?? new Map<number, string>()).set(index, textOf(value)));
    }
  };
  for (const [index, element] of list.entries()) add(index, '', element, levelsMax);
  return columns;
}

/** The text stays the same under the usual transforms: trimming, a change of case, and coercion to a number or a date. */
function textOf(value: unknown): string {
  const plain = (value as { toJSON?(): unknown } | null)?.toJSON?.() ?? value;
  return String(plain).trim().toLowerCase();
}

function includesAll(whole: Column, part: Column): boolean {
  const left = groupBy(whole.values(), (value) => value);
  return [...part.values()].every((value) => left.get(value)?.pop() !== undefined);
}
