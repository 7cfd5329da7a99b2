/**
 * Decides what a write with a schema stores: the schema's output, which has its defaults and lacks the fields that it strips.
 *
 * Each read runs the schema again, so the stored form must be a valid input. Where the output is none, as after a transform from text
 * to a number, the given part is stored in its place. Whatever is stored has been read back, and has given the same output.
 */
import type { KvError } from '@kv/errors';

import { isOrdinary, toJson } from '../encoding/json.js';
import {
  fieldOf,
  firstDifference,
  hasToJson,
  isNested,
  isObject,
  isPlain,
  nameOfPath,
  type Path,
} from '../encoding/value-parts.js';
import { refused } from '../errors/not-applied.js';
import { FieldFinder } from './field-finder.js';
import { firstGeneratedDate } from './generated-dates.js';
import type { Reading, SchemaReader } from './schema-reader.js';

/** A schema may report only its first issue, so a write mends its text several times. Each time costs a reading. */
const roundsMax = 8;

/** JSON text, with the output that the schema makes of it. */
export interface StoredForm {
  readonly text: string;
  readonly output: unknown;
}

/** @throws KvError `invalid-argument` if the value does not fit, or would not read back the same */
export function storedFormOf(value: unknown, schema: SchemaReader): StoredForm {
  const givenText = toJson(value, 'value');
  // The check sees what a later read will see, such as the text that a Date has become.
  const output = schema.read(JSON.parse(givenText), 'the value, as JSON,');
  if (isOrdinary(output)) {
    if (firstDifference(value, output) === undefined) return { text: givenText, output };
    const text = JSON.stringify(output);
    if (firstDifference(output, schema.tryRead(text).output) === undefined) return { text, output };
  }
  return { text: mixedTextOf({ value, given: JSON.parse(givenText), output }, schema), output };
}

/** The value that the caller has passed, the same as parsed JSON, and the schema's output for that. */
interface Write {
  readonly value: unknown;
  readonly given: unknown;
  readonly output: unknown;
}

/** Returns the output as JSON, with the given parts wherever the schema would not accept it. */
function mixedTextOf(write: Write, schema: SchemaReader): string {
  const { value, given, output } = write;
  let text = JSON.stringify(withGivenTypes(output, value, [], keepsMovedFields(write, schema)));
  let reading = schema.tryRead(text);
  for (let round = 0; round < roundsMax; round += 1) {
    const paths = reading.misfits ?? misreadParts(text, reading, write);
    if (paths.length === 0) break;
    let draft: unknown = JSON.parse(text);
    for (const path of paths) draft = withGivenPart(draft, given, path);
    text = JSON.stringify(draft);
    reading = schema.tryRead(text);
  }
  if (reading.misfits !== undefined) {
    text = JSON.stringify(given);
    reading = schema.tryRead(text);
  }
  const stored: unknown = JSON.parse(text);
  // A part that is stored as it was given may have a renamed field whose value is the default.
  const stripped = new FieldFinder({ json: stored, output }, schema, { allowsNeedless: true }).firstUnknown();
  if (stripped !== undefined) throw strippedFieldError(stripped);
  // Two readings within one millisecond give the same date, so they cannot show that it is generated.
  const changing = firstGeneratedDate(output, stored, schema) ?? firstDifference(output, reading.output);
  if (changing !== undefined) throw changingFieldError(changing, stored);
  return text;
}

/** Finds a part that reads differently, and that the given part may replace. */
function misreadParts(text: string, reading: Reading, { given, output }: Write): Path[] {
  const path = firstDifference(output, reading.output);
  if (path === undefined) return [];
  const givenPart = path.reduce(fieldOf, given);
  // A default can read differently once it is stored, such as `{}` for an object whose fields have defaults of their own.
  if (givenPart === undefined || givenPart === null) return [path];
  const outputPart = path.reduce(fieldOf, output);
  const storedPart = path.reduce(fieldOf, JSON.parse(text));
  // The schema changes its own output here. If the given part were stored, each update would repeat that change.
  if (hasJsonForm(outputPart) && JSON.stringify(outputPart) === JSON.stringify(storedPart)) return [];
  // In a list that the schema sorts or filters, the given part may be another element's, so the whole given list is needed.
  const element = path.findIndex((step) => typeof step === 'number');
  return [element === -1 ? path : path.slice(0, element)];
}

/** Says whether to store a field that only the given value or only the output has. */
type KeepsField = (holder: Path, name: string) => boolean;

function keepsMovedFields({ value, given, output }: Write, schema: SchemaReader): KeepsField {
  let finder: FieldFinder | undefined;
  return (holder, name) => {
    if (finder === undefined) {
      // Unlike the given value, this text has the generated defaults, so its readings can be compared.
      const text = JSON.stringify(withGivenTypes(output, value, [], () => true));
      const isSame = firstDifference(output, schema.tryRead(text).output) === undefined;
      finder = new FieldFinder({ json: isSame ? JSON.parse(text) : given, output }, schema);
    }
    const field = [...holder, name].reduce(fieldOf, given);
    if (field !== undefined) return finder.isMoved(holder, name, field);
    return finder.isChecked(holder, name, [...holder, name].reduce(fieldOf, output));
  };
}

/** Returns the output, with the part of the value wherever the schema has changed a type or a name. */
function withGivenTypes(output: unknown, value: unknown, path: Path, keeps: KeepsField): unknown {
  // A Date that stays a Date keeps its type, although the schema gets it as text.
  if (hasToJson(value))
    return hasToJson(output) ? output : withGivenTypes(output, value.toJSON(), path, keeps);
  if (value === undefined || value === null) return hasJsonForm(output) ? output : value;
  if (Array.isArray(output) && Array.isArray(value))
    return output.map((element, index) => withGivenTypes(element, value[index], [...path, index], keeps));
  if (isObject(output) && isObject(value) && !hasToJson(output)) {
    const kept = Object.entries(value).filter(
      ([name, field]) => field !== undefined && !Object.hasOwn(output, name) && keeps(path, name),
    );
    const isNewName = (name: string) => kept.length > 0 && !Object.hasOwn(value, name) && !keeps(path, name);
    const fields = Object.keys(output)
      .filter((name) => !isNewName(name))
      .map(
        (name) => [name, withGivenTypes(output[name], fieldOf(value, name), [...path, name], keeps)] as const,
      );
    // An instance of a class may keep given fields where JSON does not see them.
    return { ...(isPlain(output) ? {} : value), ...Object.fromEntries([...kept, ...fields]) };
  }
  return typeof output === typeof value && !isNested(output) && isOrdinary(output) ? output : value;
}

function hasJsonForm(output: unknown): boolean {
  return isOrdinary(output) || hasToJson(output);
}

/** Puts the given part at the path into the draft, which it changes. A part that was not given is removed. */
function withGivenPart(draft: unknown, given: unknown, [step, ...rest]: Path): unknown {
  if (step === undefined || !isNested(draft) || !isNested(given)) return given;
  draft[step] = withGivenPart(fieldOf(draft, step), fieldOf(given, step), rest);
  return draft;
}

function strippedFieldError(path: Path): KvError {
  return refused(
    `${nameOfPath(path)}: the schema does not return this field or its value, but it would be stored, because the schema does not accept its own output; remove or convert the field before the write, with a schema that describes the stored value`,
  );
}

function changingFieldError(path: Path, stored: unknown): KvError {
  const cause =
    path.reduce(fieldOf, stored) === undefined
      ? 'each read would fill it in anew; give the field in the value, and for a date use a schema that accepts text, such as z.coerce.date()'
      : 'the schema changes its own output; apply that transform before the write, and remove it from the schema';
  return refused(`${nameOfPath(path)} would not read back the same: ${cause}`);
}
