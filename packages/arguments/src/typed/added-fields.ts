/**
 * Finds the fields that a schema adds to a value, such as its defaults. A write stores them, because a generated default would otherwise
 * differ from read to read. The given fields stay as they are: a stored output would be transformed again, and would lack the stripped ones.
 *
 * A schema does not tell which object of its output came from which object of its input. So that is guessed, and the schema then tests the guess:
 *
 * 1. If the schema has done more than add fields, each field must be one that it takes as input at the guessed place.
 * 2. With the fields stored, the whole output must be the same, except in parts that every read generates anew.
 */
import { toJson } from '../json.js';
import { differences, type Fields, isObject, partAt, type Path } from './outputs.js';
import { groupBy, pairElements } from './pair-elements.js';

interface AddedField {
  /** The object in the given value that lacks the field. */
  readonly holder: Fields;
  readonly name: string;
  readonly value: unknown;
  /** The place of the field in the output. */
  readonly path: Path;
}

/** One value that is being written. */
interface Write {
  readonly text: string;
  readonly given: unknown;
  readonly output: unknown;
  readonly read: (text: string) => unknown;
}

/** Each group of fields costs further checks of the whole value, and a transform may add any number of names. */
const groupsTriedMax = 64;

/**
 * Returns the JSON text with those added fields that are certain to belong where they are stored.
 *
 * @param output the schema's output for `text`
 * @param read returns the schema's output for another text, and throws if that does not fit
 */
export function withAddedFields(text: string, output: unknown, read: (text: string) => unknown): string {
  const given: unknown = JSON.parse(text);
  const write = { text, given, output, read };
  const fields = isContained(given, output)
    ? collect(write, (list) => list.map((_, index) => [index, index]))
    : groupsOf(collect(write, pairElements)).flatMap((group) => takenAsInput(write, group));
  if (fields.length === 0) return text;
  const whole = checkedText(write, fields);
  if (whole !== undefined) return whole;

  // One field that cannot be stored must not keep the others out.
  let kept: AddedField[] = [];
  for (const group of groupsOf(fields)) {
    if (checkedText(write, [...kept, ...group]) !== undefined) kept = [...kept, ...group];
  }
  return textWith(write, kept);
}

/** Returns whether the output has all that was given, unchanged and in the same places. */
function isContained(given: unknown, output: unknown): boolean {
  if (Array.isArray(given)) {
    if (!Array.isArray(output) || output.length !== given.length) return false;
    return given.every((element, index) => isContained(element, output[index]));
  }
  if (!isObject(given)) return given === (output instanceof Date ? output.toJSON() : output);
  return isObject(output) && Object.keys(given).every((name) => isContained(given[name], output[name]));
}

function collect(write: Write, pair: typeof pairElements): AddedField[] {
  const fields: AddedField[] = [];
  const visit = (given: unknown, output: unknown, path: Path): void => {
    if (Array.isArray(given) && Array.isArray(output) && given.some((each) => typeof each === 'object')) {
      for (const [from, to] of pair(given, output)) visit(given[from], output[to], [...path, String(to)]);
    } else if (isObject(given) && isObject(output)) {
      for (const [name, value] of Object.entries(output)) {
        if (value === undefined) continue;
        if (!Object.hasOwn(given, name)) fields.push({ holder: given, name, value, path: [...path, name] });
        else if (typeof value === 'object') visit(given[name], value, [...path, name]);
      }
    }
  };
  visit(write.given, write.output, []);
  return fields;
}

/** Groups the fields that differ only in indexes. The keys of a record can make too many such groups, and then only names count. */
function groupsOf(fields: readonly AddedField[]): AddedField[][] {
  const byPlace = groupBy(fields, ({ path }) => path.filter((step) => !/^\d+$/.test(step)).join('.'));
  const groups = byPlace.size <= groupsTriedMax ? byPlace : groupBy(fields, ({ name }) => name);
  return [...groups.values()].slice(0, groupsTriedMax);
}

/** A schema ignores a stored copy of a field that it computes, so no later check would notice such a copy in the wrong object. */
function takenAsInput(write: Write, fields: AddedField[]): AddedField[] {
  try {
    const others = fields.map((field) => ({ ...field, value: altered(asJson(field.value)) }));
    const output = write.read(textWith(write, others));
    return fields.filter((field) => !isIn(output, field));
  } catch {
    // A schema that refuses another value does not ignore the field.
    return fields;
  }
}

/** Returns another value. Where it can, it keeps the type and the format, such as that of a date or a UUID. */
function altered(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value !== 'string') return value === false;
  const other = value.replace(/\d(?=\D*$)/, (digit) => (digit === '1' ? '2' : '1'));
  return other === value ? `${value}x` : other;
}

/** Returns the text with these fields, or undefined if a read of it would differ from a read of the given text. */
function checkedText(write: Write, fields: readonly AddedField[]): string | undefined {
  const { text, output, read } = write;
  try {
    const longer = textWith(write, fields);
    const stored = read(longer);
    const changed = differences(output, stored);
    if (changed.length === 0) return longer;
    if (!fields.every((field) => isIn(stored, field))) return undefined;

    // A changed part must be generated, with the fields as without them. A clock may give two reads the same value, but
    // then it gives that value to the read between them too.
    const between = read(text);
    const isGenerated = differsIn(output, between);
    const isStillGenerated = differsIn(stored, read(longer));
    const hasMovedOn = differsIn(stored, between);
    const isSame = changed.every(
      (path) => isGenerated(path) && (isStillGenerated(path) || !hasMovedOn(path)),
    );
    return isSame ? longer : undefined;
  } catch {
    // JSON cannot hold one of the fields, or the schema refuses it.
    return undefined;
  }
}

function differsIn(one: unknown, other: unknown): (path: Path) => boolean {
  const paths = new Set(differences(one, other).map((path) => JSON.stringify(path)));
  return (path) => paths.has(JSON.stringify(path));
}

function isIn(output: unknown, { path, value }: AddedField): boolean {
  return differences(partAt(output, path), value).length === 0;
}

function textWith({ given }: Write, fields: readonly AddedField[]): string {
  try {
    // An assignment would take the name `__proto__` for the prototype.
    for (const { holder, name, value } of fields)
      Object.defineProperty(holder, name, { value: asJson(value), enumerable: true, configurable: true });
    return JSON.stringify(given);
  } finally {
    for (const { holder, name } of fields) Reflect.deleteProperty(holder, name);
  }
}

function asJson(value: unknown): unknown {
  return JSON.parse(toJson(value, 'value'));
}
