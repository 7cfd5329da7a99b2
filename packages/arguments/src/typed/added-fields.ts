/**
 * Stores the fields that a schema adds to a value, such as its defaults, because a generated default would otherwise differ from read to
 * read. The given fields stay as they are: a stored output would be transformed again, and would lack the stripped ones.
 *
 * A schema does not tell which object of its output came from which object of its input. So there are three steps:
 *
 * 1. guess: `find-fields.ts` pairs the objects, and finds the fields that the given ones lack
 * 2. choose: if the schema has done more than add fields, only those remain for which a wrong guess is ruled out, or will show
 * 3. check: with the fields stored, the whole output must be the same
 *
 * Closures, private fields and parts that every read generates anew cannot be compared, and may show whether a field was given. A constant
 * is then left out, because each read fills it in alike. A generated field is still stored, because it would surely differ otherwise.
 */
import { toJson } from '../json.js';
import { type AddedField, findFields, isContained } from './find-fields.js';
import { differences, hidesState, leavesOf, partAt, textOf } from './outputs.js';
import { groupBy } from './pair-elements.js';

/** One value that is being written. */
interface Write {
  readonly text: string;
  readonly given: unknown;
  readonly output: unknown;
  readonly isReshaped: boolean;
  readonly read: (text: string) => unknown;
}

/** Returns whether `fields` may be stored beside those that are kept already. */
type Check = (write: Write, kept: readonly AddedField[], fields: readonly AddedField[]) => boolean;

/** Each group of fields costs further checks of the whole value, and a transform may add any number of names. */
const groupsTriedMax = 32;
/** A generated part may have few values, as a coin has, so it can take this many reads to see it change. */
const rereadsMax = 12;
/** JSON repeats an object that all elements share. These allowances keep the added text linear in the size of the value. */
const addedLengthPerWrite = 65_536;
const addedLengthPerField = 1024;
/** Matches a date, a time of day, a year or a date without separators, and Unix time in seconds or a smaller unit. */
const timePattern = /\d[-/.]\d\d?[-/.]\d|\d:\d\d|(?<!\d)(20[2-9]\d(\d\d)*|(1[5-9]|2\d)\d{8}(\d{3})*)(?!\d)/;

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
  const isComparable = !hidesState(output as object);
  const whole = attempt(() => {
    const longer = textWith(write, fields);
    return isComparable && areEqual(output, read(longer)) ? longer : undefined;
  });
  if (whole !== undefined) return whole;

  const constants = constantsAmong(write, fields);
  const generated = fields.filter((field) => !constants.has(field));
  const alone = extended(write, [], generated, changesOnlyGeneratedParts);
  const kept = withDependent(write, alone, { generated, constants: [...constants] });
  return textWith(write, isComparable ? extended(write, kept, [...constants], changesNothing) : kept);
}

/**
 * A schema ignores a stored copy of a field that it computes, so the check would not notice that copy in the wrong object. But a
 * generated value comes back only from the right one.
 */
function chosen(write: Write, fields: AddedField[]): AddedField[] {
  const doubtful = fields.filter(({ isRecognised }) => !isRecognised);
  if (doubtful.length === 0) return fields;
  const recurring = new Set(foundIn(write.read(write.text), doubtful));
  const times = groupsOf([...recurring].filter(mayBeTime)).filter((group) =>
    attempt(() => passesThrough(write, group)),
  );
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

/** A clock gives two reads the same value, so a time does not look generated. In base 16 or 36 it has eight characters. */
function mayBeTime({ value }: AddedField): boolean {
  return typeof value === 'object' || /\d\d|^[\da-z]{8}$/.test(textOf(value));
}

/** Returns the fields that have a usual form of a time. Unlike with `mayBeTime`, no later check would notice a mistake. */
function timesAmong(fields: readonly AddedField[]): AddedField[] {
  const seen = new Set();
  return fields.filter(({ value }) => leavesOf(value, seen).some((leaf) => timePattern.test(leaf)));
}

/** Returns whether all fields have one value, and another one that is stored in their places comes out in their places. */
function passesThrough(write: Write, fields: readonly AddedField[]): boolean {
  const json = toJson(fields[0]!.value, 'value');
  // Another last digit keeps the format of a time.
  const altered = json.replace(/(?<=\d)\d(?=Z?["},\]]|$)|(?<=^"[\da-z]{7})[\da-z](?="$)/g, (digit) =>
    digit === '1' ? '2' : '1',
  );
  if (altered === json || fields.some(({ value }) => !areEqual(value, fields[0]!.value))) return false;
  const value: unknown = JSON.parse(altered);
  const output = write.read(
    textWith(
      write,
      fields.map((field) => ({ ...field, value })),
    ),
  );
  return fields.every(({ path }) => toJson(partAt(output, path), 'value') === altered);
}

/** Returns the fields that are no times, and that further reads add with the same values to the same objects. */
function constantsAmong(write: Write, fields: readonly AddedField[]): Set<AddedField> {
  const times = new Set(timesAmong(fields));
  let groups = [...groupBy(fields, placeOf).values()].filter(
    (group) => !group.some((field) => times.has(field)),
  );
  for (let rereads = 0; rereads < rereadsMax && groups.length > 0; rereads += 1) {
    const output = attempt(() => write.read(write.text));
    const again = findFields({ ...write, output, isReshaped: !isContained(write.given, output) });
    const values = new Map<unknown, Map<string, unknown>>();
    for (const { holder, name, value } of again)
      values.set(holder, (values.get(holder) ?? new Map<string, unknown>()).set(name, value));
    const compared = new Map();
    const recurs = ({ holder, name, value }: AddedField): boolean =>
      values.get(holder)?.has(name) !== true ||
      attempt(() => differences(value, values.get(holder)!.get(name), compared))?.length === 0;
    groups = groups.filter((group) => group.every(recurs));
  }
  return new Set(groups.flat());
}

/** Returns the kept fields, and those of the new ones that pass the check. One that fails must not keep the others out. */
function extended(write: Write, kept: AddedField[], fields: AddedField[], check: Check): AddedField[] {
  const extend = (before: AddedField[], group: AddedField[]): AddedField[] =>
    attempt(() => check(write, before, group)) === true ? [...before, ...group] : before;
  const groups = groupsOf(fields);
  const all = groups.length > 1 ? extend(kept, fields) : kept;
  return all === kept ? groups.reduce(extend, kept) : all;
}

/** Adds a generated field that can be stored only beside a constant, as a salt may need the name of its algorithm. */
function withDependent(
  write: Write,
  kept: AddedField[],
  { generated, constants }: Record<'generated' | 'constants', AddedField[]>,
): AddedField[] {
  const stored = new Set(kept);
  const partners = groupsOf(constants);
  const pair = groupsOf(generated.filter((field) => !stored.has(field)))
    .flatMap((group) => partners.map((partner) => [group, partner]))
    .slice(0, groupsTriedMax)
    .find((groups) => attempt(() => changesOnlyGeneratedParts(write, kept, groups.flat())));
  return pair === undefined ? kept : [...kept, ...pair.flat()];
}

/** Groups the fields that differ only in indexes. The keys of a record can make too many such groups, and then only names count. */
function groupsOf(fields: readonly AddedField[]): AddedField[][] {
  const byPlace = groupBy(fields, placeOf);
  const groups = byPlace.size <= groupsTriedMax ? byPlace : groupBy(fields, ({ name }) => name);
  return [...groups.values()].slice(0, groupsTriedMax);
}

function placeOf({ path }: AddedField): string {
  return path.filter((step) => !/^\d+$/.test(step)).join('.');
}

/** Compares with the read before and the read after, because a clock may tick between two of them. */
function changesNothing(write: Write, kept: readonly AddedField[], fields: readonly AddedField[]): boolean {
  const shorter = textWith(write, kept);
  const longer = textWith(write, [...kept, ...fields]);
  const before = write.read(shorter);
  const stored = write.read(longer);
  return areEqual(before, stored) || areEqual(stored, write.read(shorter));
}

/**
 * Each part that differs must be generated, with the added fields as without them. A clock may give two reads of the longer text the same
 * value, but then it gives that value to the read between them too.
 */
function changesOnlyGeneratedParts(
  write: Write,
  kept: readonly AddedField[],
  fields: readonly AddedField[],
): boolean {
  const { text, output, read } = write;
  const longer = textWith(write, [...kept, ...fields]);
  const stored = read(longer);
  let parts = differences(output, stored);
  if (parts.length === 0) return true;
  // If the order is random, every part looks generated, even one that another object was given.
  const nested = fields.filter(({ holder }) => holder !== write.given);
  if (!areInPlace(fields, stored) || (write.isReshaped && foundIn(write.given, nested).length > 0))
    return false;

  const ticked = new Set<string>();
  for (let rereads = 0; rereads < rereadsMax && parts.length > 0; rereads += 1) {
    const between = read(text);
    const storedAgain = read(longer);
    if (!areInPlace(fields, storedAgain)) return false;
    const generated = new Set(differences(output, between));
    const stillGenerated = new Set(differences(stored, storedAgain));
    const unlikeStored = new Set(differences(stored, between));
    for (const part of parts) if (!unlikeStored.has(part)) ticked.add(part);
    parts = parts.filter((part) => !generated.has(part) || !stillGenerated.has(part));
  }
  return parts.every((part) => ticked.has(part));
}

function areInPlace(fields: readonly AddedField[], output: unknown): boolean {
  return fields.every(({ path, value }) => areEqual(partAt(output, path), value));
}

function areEqual(first: unknown, second: unknown): boolean {
  return differences(first, second).length === 0;
}

/** Returns undefined if the step throws: the fields are too large, JSON cannot hold one of them, or the schema refuses it. */
function attempt<Result>(step: () => Result): Result | undefined {
  try {
    return step();
  } catch {
    return undefined;
  }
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
