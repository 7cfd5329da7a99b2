/**
 * Finds the fields that a schema adds to a value, such as its defaults. A write stores them, because a generated default would otherwise
 * differ from read to read. The given fields stay as they are: a stored output would be transformed again, and would lack the stripped ones.
 */
import { isDeepStrictEqual } from 'node:util';

import { toJson } from '../json.js';

type Fields = Record<string, unknown>;

interface AddedField {
  /** The object in the given value that lacks the field. */
  readonly holder: Fields;
  readonly name: string;
  readonly value: unknown;
}

/** Each name costs a further check of the whole value, and a transform may add any number of names. */
const namesTriedMax = 32;

/**
 * Returns the JSON text with those added fields that the schema accepts as input, and for which it gives the same output.
 *
 * @param output the schema's output for `text`
 * @param read returns the schema's output for another text, and throws if that does not fit
 */
export function withAddedFields(text: string, output: unknown, read: (text: string) => unknown): string {
  const value: unknown = JSON.parse(text);
  const added: AddedField[] = [];
  collect(value, output, added);
  if (added.length === 0) return text;

  const keep = (fields: readonly AddedField[]): string | undefined => {
    try {
      for (const field of fields) define(field);
      const longer = JSON.stringify(value);
      if (agree(value, output, read(longer))) return longer;
    } catch {
      // JSON cannot hold one of the fields, or the schema refuses it.
    }
    for (const { holder, name } of fields) Reflect.deleteProperty(holder, name);
    return undefined;
  };
  const whole = keep(added);
  if (whole !== undefined) return whole;
  // One field that cannot be stored must not keep the others out.
  const names = [...new Set(added.map(({ name }) => name))].slice(0, namesTriedMax);
  return names.reduce((kept, name) => keep(added.filter((field) => field.name === name)) ?? kept, text);
}

function collect(given: unknown, output: unknown, added: AddedField[]): void {
  if (!areAlike(given, output)) return;
  for (const [name, value] of Object.entries(output as Fields)) {
    if (Object.hasOwn(given, name)) collect(given[name], value, added);
    else if (value !== undefined && !Array.isArray(output)) added.push({ holder: given, name, value });
  }
}

/** An assignment would take the name `__proto__` for the prototype. */
function define({ holder, name, value }: AddedField): void {
  const stored: unknown = JSON.parse(toJson(value, 'value'));
  Object.defineProperty(holder, name, { value: stored, enumerable: true, configurable: true });
}

/** Compares two outputs in the fields that `stored` has. The others are still made anew by each read. */
function agree(stored: unknown, first: unknown, second: unknown): boolean {
  if (!areAlike(stored, first) || !areAlike(stored, second)) return isDeepStrictEqual(first, second);
  return Object.keys(stored).every((name) =>
    agree(stored[name], (first as Fields)[name], (second as Fields)[name]),
  );
}

/** Returns whether both are objects, or both are arrays of one length, so that their fields correspond. */
function areAlike(given: unknown, output: unknown): given is Fields {
  if (Array.isArray(given)) return Array.isArray(output) && output.length === given.length;
  return isObject(given) && isObject(output);
}

function isObject(value: unknown): boolean {
  return Object.prototype.toString.call(value) === '[object Object]';
}
