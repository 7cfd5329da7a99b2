/**
 * Guesses which element of a given list has become which element of a schema's output. The schema may have sorted or filtered the list, and
 * renamed or changed fields. So elements are recognised by the fields whose values the output still has, and equal ones keep their order.
 */
import { entriesOf, isNested, textOf } from './outputs.js';

/** The values of one field in a list, by the index of their element. */
type Column = Map<number, string>;

/** Only this much of an element is looked at, so that a large one costs no more than a small one. */
const levelsMax = 3;
const widthMax = 32;

/** Returns pairs of an index in `given` and an index in `output`. Some elements may be in no pair. */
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
    // A field that the schema has filled in tells nothing about its element.
    if (source === undefined || (source.size < given.length && column.size === output.length)) continue;
    const hasGrown = output.length > given.length;
    const longer = hasGrown ? column : source;
    const shorter = hasGrown ? source : column;
    if (longer.size - shorter.size > Math.abs(given.length - output.length) || !includesAll(longer, shorter))
      continue;
    for (const [index, value] of source) givenKeys[index]! += `${name}=${value},`;
    for (const [index, value] of column) outputKeys[index]! += `${name}=${value},`;
  }

  const outputIndexes = groupBy(outputKeys.keys(), (index) => outputKeys[index]!);
  const givenIndexes = groupBy(givenKeys.keys(), (index) => givenKeys[index]!);
  const pairs = [...givenIndexes].flatMap(([key, indexes]) => inOrder(indexes, outputIndexes.get(key) ?? []));
  // A field may have the given values by chance, as when the schema renumbers the list. The order is then the better guess.
  const isMisled = given.length === output.length && pairs.length < given.length;
  return isMisled ? inOrder([...given.keys()], [...output.keys()]) : pairs;
}

function inOrder(indexes: readonly number[], partners: readonly number[]): [number, number][] {
  return indexes.length === partners.length ? indexes.map((index, place) => [index, partners[place]!]) : [];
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
  const seen = new Set<unknown>(list);
  const add = (index: number, name: string, value: unknown, levels: number): void => {
    if (isNested(value)) {
      if (levels === 0 || (name !== '' && seen.has(value))) return;
      seen.add(value);
      const parts = entriesOf(Array.isArray(value) ? value.slice(0, widthMax) : value);
      for (const [step, part] of parts.slice(0, widthMax)) add(index, `${name}.${step}`, part, levels - 1);
    } else if (value !== undefined) {
      columns.set(name, (columns.get(name) ?? new Map<number, string>()).set(index, textOf(value)));
    }
  };
  for (const [index, element] of list.entries()) add(index, '', element, levelsMax);
  return columns;
}

function includesAll(whole: Column, part: Column): boolean {
  const left = groupBy(whole.values(), (value) => value);
  return [...part.values()].every((value) => left.get(value)?.pop() !== undefined);
}
