/**
 * Stores the fields that a schema adds to a value, such as its defaults, because a generated default would otherwise differ from read to
 * read. The given fields stay as they are: a stored output would be transformed again, and would lack the stripped ones.
 *
 * A schema does not tell which object of its output came from which object of its input. So there are three steps:
 *
 * 1. guess: `find-fields.ts` pairs the objects, and finds the fields that the given ones lack
 * 2. choose: if the schema has done more than add fields, only those remain for which a wrong guess is ruled out, or will show
 * 3. check: with the fields stored, the whole output must be the same, except in parts that every read generates anew
 */
import { toJson } from '../json.js';
import { type AddedField, findFields, isContained } from './find-fields.js';
import { differences, leavesOf, partAt, textOf } from './outputs.js';
import { groupBy } from './pair-elements.js';

/** One value that is being written. */
interface Write {
  readonly text: string;
  readonly given: unknown;
  readonly output: unknown;
  readonly isReshaped: boolean;
  readonly read: (text: string) => unknown;
}

/** Each group of fields costs further checks of the whole value, and a transform may add any number of names. */
const groupsTriedMax = 32;
/** A generated part may have few values, as a coin has, so it can take this many reads to see it change. */
const rereadsMax = 12;
/** JSON repeats an object that all elements share. These allowances keep the added text linear in the size of the value. */
const addedLengthPerWrite = 65_536;
const addedLengthPerField = 1024;

/**
 * Returns the JSON text with those added fields that are certain to belong where they are stored.
 *
 * @param output the schema's output for `text`
 * @param read returns the schema's output for another text, and throws if that does not fit
 */
export function withAddedFields(text: string, output: unknown, read: (text: string) => unknown): string {
  const given: unknown = JSON.parse(text);
  const write = { text, given, output, isReshaped: !isContained(given, output), read };
  const fields = chosen(write, findFields(write));
  if (fields.length === 0) return text;
  const whole = checkedText(write, [], fields);
  if (whole !== undefined) return whole;

  // One field that cannot be stored must not keep the others out.
  let kept: AddedField[] = [];
  for (const group of groupsOf(fields)) {
    if (checkedText(write, kept, group) !== undefined) kept = [...kept, ...group];
  }
  return textWith(write, kept);
}

/**
 * A schema ignores a stored copy of a field that it computes, so the check would not notice that copy in the wrong object. But a
 * generated value comes back only from the right one.
 */
function chosen(write: Write, fields: AddedField[]): AddedField[] {
  const doubtful = fields.filter(({ isRecognised }) => !isRecognised);
  if (doubtful.length === 0) return fields;
  const recurring = new Set(foundIn(write.read(write.text), doubtful));
  const times = groupsOf([...recurring].filter(mayBeTime)).filter((group) => passesThrough(write, group));
  return [...fields.filter((field) => !recurring.has(field)), ...times.flat()];
}

/** Returns the fields whose names and values occur anywhere in `value`. */
function foundIn(value: unknown, fields: readonly AddedField[]): AddedField[] {
  const leaves = new Set(leavesOf(value, new Set()));
  const seen = new Set();
  return fields.filter((field) =>
    leavesOf({ [field.name]: field.value }, seen).every((leaf) => leaves.has(leaf)),
  );
}

/** A clock gives two reads the same value, so a time does not look generated. */
function mayBeTime({ value }: AddedField): boolean {
  return typeof value === 'object' || /\d\d/.test(textOf(value));
}

/** Returns whether all fields have one value, and another one that is stored in their places comes out in their places. */
function passesThrough(write: Write, fields: readonly AddedField[]): boolean {
  try {
    const json = toJson(fields[0]!.value, 'value');
    // Another last digit keeps the format of a time.
    const altered = json.replace(/(?<=\d)\d(?=Z?["},\]]|$)/g, (digit) => (digit === '1' ? '2' : '1'));
    if (altered === json || fields.some(({ value }) => differences(value, fields[0]!.value).length > 0))
      return false;
    const value: unknown = JSON.parse(altered);
    const output = write.read(
      textWith(
        write,
        fields.map((field) => ({ ...field, value })),
      ),
    );
    return fields.every(({ path }) => toJson(partAt(output, path), 'value') === altered);
  } catch {
    return false;
  }
}

/** Groups the fields that differ only in indexes. The keys of a record can make too many such groups, and then only names count. */
function groupsOf(fields: readonly AddedField[]): AddedField[][] {
  const byPlace = groupBy(fields, ({ path }) => path.filter((step) => !/^\d+$/.test(step)).join('.'));
  const groups = byPlace.size <= groupsTriedMax ? byPlace : groupBy(fields, ({ name }) => name);
  return [...groups.values()].slice(0, groupsTriedMax);
}

/** Returns the text with the kept and the new fields, or undefined if a read of it would differ from a read of the given text. */
function checkedText(
  write: Write,
  kept: readonly AddedField[],
  fields: readonly AddedField[],
): string | undefined {
  try {
    const longer = textWith(write, [...kept, ...fields]);
    const stored = write.read(longer);
    if (differences(write.output, stored).length === 0) return longer;
    if (fields.some(({ path, value }) => differences(partAt(stored, path), value).length > 0))
      return undefined;
    // If the order is random, every part looks generated, even one that another object was given.
    const nested = fields.filter(({ holder }) => holder !== write.given);
    if (write.isReshaped && foundIn(write.given, nested).length > 0) return undefined;
    return differsOnlyWhereGenerated(write, longer, stored) ? longer : undefined;
  } catch {
    // The fields are too large, JSON cannot hold one of them, or the schema refuses it.
    return undefined;
  }
}

/**
 * Each part that differs must be generated, with the added fields as without them. A clock may give two reads of the longer text the same
 * value, but then it gives that value to the read between them too.
 */
function differsOnlyWhereGenerated({ text, output, read }: Write, longer: string, stored: unknown): boolean {
  let unexplained = differences(output, stored);
  for (let rereads = 0; rereads < rereadsMax && unexplained.length > 0; rereads += 1) {
    const between = read(text);
    const generated = new Set(differences(output, between));
    const stillGenerated = new Set(differences(stored, read(longer)));
    const unlikeStored = new Set(differences(stored, between));
    const isExplained = (part: string): boolean =>
      generated.has(part) && (stillGenerated.has(part) || !unlikeStored.has(part));
    unexplained = unexplained.filter((part) => !isExplained(part));
  }
  return unexplained.length === 0;
}

function textWith({ given, text }: Write, fields: readonly AddedField[]): string {
  let room = text.length + addedLengthPerWrite + fields.length * addedLengthPerField;
  try {
    for (const { holder, name, value } of fields) {
      const json = toJson(value, 'value');
      room -= json.length;
      if (room < 0) throw new RangeError('the added fields are too large to store');
      const stored: unknown = JSON.parse(json);
      // An assignment would take the name `__proto__` for the prototype.
      Object.defineProperty(holder, name, { value: stored, enumerable: true, configurable: true });
    }
    return JSON.stringify(given);
  } finally {
    for (const { holder, name } of fields) Reflect.deleteProperty(holder, name);
  }
}
