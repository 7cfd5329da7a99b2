/** Pairs the objects of a given value with those of a schema's output, and finds the fields that only the output has. */
import { entriesOf, type Fields, isNested, isObject, leavesOf, type Path, textOf } from './outputs.js';
import { groupBy, pairElements } from './pair-elements.js';

export interface AddedField {
  /** The object in the given value that lacks the field. */
  readonly holder: Fields;
  readonly name: string;
  readonly value: unknown;
  /** The place of the field in the output. */
  readonly path: Path;
  /** Is true if the output's object is the holder by its content, and not only by a guess. */
  readonly isRecognised: boolean;
  /** Is true if the holder, or an object around it, seems to have an unrelated name in the output. */
  readonly isRenamed: boolean;
  /** Is true if the field itself seems to be a given object or list under an unrelated name. */
  readonly mayBeGiven: boolean;
}

export interface Reading {
  readonly given: unknown;
  readonly output: unknown;
  readonly isReshaped: boolean;
  /** Returns whether the schema ignores this given object or list. */
  readonly isStripped: (field: Pick<AddedField, 'holder' | 'name' | 'path'>) => boolean;
}

/** A record may have any number of keys that change, so a new name is compared with only this many lost ones. */
const candidatesMax = 8;

export function findFields(reading: Reading): AddedField[] {
  const { isReshaped, isStripped } = reading;
  const fields: AddedField[] = [];
  const consumed: unknown[] = [];
  const visit = (given: unknown, output: unknown, path: Path, isRenamed: boolean): void => {
    if (isObject(given) && isObject(output)) visitObject(given, output, path, isRenamed);
    if (!Array.isArray(given) || !Array.isArray(output) || !given.some(isNested)) return;
    const pairs = isReshaped ? pairElements(given, output) : given.map((_, index) => [index, index] as const);
    for (const [from, to] of pairs) visit(given[from], output[to], [...path, String(to)], isRenamed);
  };
  const visitObject = (holder: Fields, output: Fields, path: Path, isRenamed: boolean): void => {
    const lost = Object.keys(holder).filter((name) => !Object.hasOwn(output, name) && isNested(holder[name]));
    // The whole value is itself, unless the schema has replaced it by one of its parts.
    const isRecognised =
      !isReshaped || (path.length === 0 ? lost.length === 0 : !isRenamed && isContained(holder, output));
    const used = lost.filter((name) => !isStripped({ holder, name, path: [...path, name] }));
    const sources = used.length > 0 ? pairNames(used, { holder, output }) : undefined;
    if (sources !== undefined) {
      const paired = new Set(sources.values());
      for (const name of used) if (!paired.has(name)) consumed.push(holder[name]);
    }
    for (const [name, value] of entriesOf(output)) {
      if (Object.hasOwn(holder, name)) {
        if (typeof value === 'object') visit(holder[name], value, [...path, name], isRenamed);
        continue;
      }
      const source = sources?.get(name);
      const mayBeGiven = source !== undefined && spellingOf(source) !== spellingOf(name);
      if (source !== undefined) visit(holder[source], value, [...path, name], isRenamed || mayBeGiven);
      if (mayBeGiven || (source === undefined && value !== undefined))
        fields.push({ holder, name, value, path: [...path, name], isRecognised, isRenamed, mayBeGiven });
    }
  };
  visit(reading.given, reading.output, [], false);
  if (consumed.length === 0) return fields;
  // An object that the output lacks may have been merged into another one.
  const merged = new Set(foundIn(consumed, fields));
  return fields.filter((field) => !merged.has(field));
}

/** Returns the fields whose names and values occur anywhere in `value`. */
export function foundIn(value: unknown, fields: readonly AddedField[]): AddedField[] {
  const leaves = new Set(leavesOf(value, new Set()));
  const seen = new Set();
  return fields.filter((field) =>
    leavesOf({ [field.name]: field.value }, seen).every((leaf) => leaves.has(leaf)),
  );
}

/** Guesses for the new names of the output which lost name they had. It goes by spelling, then by content, and then by order. */
function pairNames(
  lost: readonly string[],
  { holder, output }: Record<'holder' | 'output', Fields>,
): Map<string, string> {
  const added = entriesOf(output).filter(([name, value]) => isNested(value) && !Object.hasOwn(holder, name));
  const alike = groupBy(lost, spellingOf);
  const sources = new Map<string, string>();
  for (const [name] of added) {
    const spelling = spellingOf(name);
    if (alike.get(spelling)?.length !== 1) continue;
    sources.set(name, alike.get(spelling)![0]!);
    alike.delete(spelling);
  }
  const others = [...alike.values()].flat();
  for (const fits of [isContained, mayBeRenamed]) {
    for (const [name, value] of added.filter(([name]) => !sources.has(name))) {
      const index = others.slice(0, candidatesMax).findIndex((other) => fits(holder[other], value));
      if (index >= 0) sources.set(name, others.splice(index, 1)[0]!);
    }
  }
  return sources;
}

function spellingOf(name: string): string {
  return name.toLowerCase().replace(/[\s_-]/g, '');
}

/** Returns whether the output has all that was given, in the same places. */
export function isContained(given: unknown, output: unknown): boolean {
  if (given === output) return true;
  if (Array.isArray(given)) {
    if (!Array.isArray(output) || output.length !== given.length) return false;
    return given.every((element, index) => isContained(element, output[index]));
  }
  if (!isObject(given)) return !isNested(output) && textOf(given) === textOf(output);
  return isObject(output) && Object.keys(given).every((name) => isContained(given[name], output[name]));
}

function mayBeRenamed(given: unknown, output: unknown): boolean {
  if (!isObject(given) || !isObject(output)) return Array.isArray(given) && Array.isArray(output);
  return Object.keys(output).some((name) => Object.hasOwn(given, name));
}
