import { isBoxedPrimitive, isDate, isMap, isNativeError, isSet } from 'node:util/types';

import { escapeControls, KvError } from '@kv/errors';

import { decodeText, type Subject } from './bytes.js';

/**
 * `JSON.stringify`, which leaves out or turns into `null` or `{}` what JSON cannot hold: here that is refused, by the name
 * of its place. As ever, what has a `toJSON` decides itself (a Date becomes text), properties that are undefined are left out,
 * and an object of a class becomes one of its fields.
 *
 * @throws TypeError for what is no value of JSON at all, KvError `invalid-argument` for something within
 */
export function toJson(value: unknown, subject: Subject): string {
  // Of ten values nine are ordinary, and a function that looks at each property makes JSON.stringify twice as slow.
  if (isOrdinary(value, ordinaryLevels)) return JSON.stringify(value);
  // Declared as string, but undefined for what JSON has no form for.
  const text = JSON.stringify(value, refuseLoss(subject)) as string | undefined;
  if (text === undefined) throw new TypeError(`${subject}: JSON cannot hold ${typeof value}`);
  return text;
}

export function parseJson(bytes: Uint8Array, start: number, end: number, subject: Subject): unknown {
  const text = decodeText(bytes, start, end, subject);
  try {
    return JSON.parse(text);
  } catch (error) {
    // The parser's message quotes the stored text, and Node prints causes, too.
    const cause = new SyntaxError(escapeControls((error as Error).message));
    throw new KvError('invalid-argument', `the stored ${subject} is not JSON; read it as 'utf8'`, { cause });
  }
}

/** Deeper values, and with them those without an end, are looked at in detail. */
const ordinaryLevels = 32;

/** Whether JSON surely holds all of it: text, finite numbers, valid dates, and plain objects and arrays of them. */
function isOrdinary(value: unknown, levels: number): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object' || levels === 0) return false;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index += 1) {
      if (!isOrdinary(value[index], levels - 1)) return false;
    }
    return true;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Date.prototype) return !Number.isNaN((value as Date).getTime());
  if (prototype !== Object.prototype && prototype !== null) return false;
  for (const name in value) {
    if (!isOrdinary((value as Record<string, unknown>)[name], levels - 1)) return false;
  }
  return true;
}

/** Where something was found: in what, under which name. */
interface Place {
  readonly holder: object;
  readonly name: string;
}

/** Of an object that is being written: where it was found. */
type Places = Map<unknown, Place>;

/** For `JSON.stringify`, which calls it with everything that it writes, from the outside in, after `toJSON`. */
function refuseLoss(subject: Subject): (this: object, name: string, value: unknown) => unknown {
  const places: Places = new Map();
  return function (name, value) {
    if (places.size === 0 && !jsonTypes.has(typeof value)) return undefined;
    const place = { holder: this, name };
    const lost = isWithin(value, place, places) ? 'what holds it' : lossOf(value, place);
    if (lost !== undefined) {
      throw new KvError(
        'invalid-argument',
        `${subject}${pathOf(place, places)}: JSON cannot hold ${lost}; convert it, or give an encoding { name, encode, decode }`,
      );
    }
    if (typeof value === 'object' && value !== null) places.set(value, place);
    return value;
  };
}

const jsonTypes: ReadonlySet<string> = new Set(['string', 'number', 'boolean', 'object']);

/** @returns what would be left out or replaced, undefined if nothing */
function lossOf(value: unknown, { holder, name }: Place): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (value === undefined) return Array.isArray(holder) ? 'undefined' : undefined;
  if (!jsonTypes.has(typeof value)) return `a ${typeof value}`;
  if (value === null)
    return isDate((holder as Record<string, unknown>)[name]) ? 'an invalid Date' : undefined;
  if (typeof value !== 'object' || Array.isArray(value)) return undefined;
  if (isBoxedPrimitive(value)) return lossOf(value.valueOf(), { holder, name });
  return isMap(value) || isSet(value) || isNativeError(value) || ArrayBuffer.isView(value) || isOpaque(value)
    ? `this ${classOf(value)}`
    : undefined;
}

/** What an object of a class without enumerable fields holds (a RegExp, a Promise, private fields) cannot be seen. */
function isOpaque(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  // A plain object of another realm has that realm's Object.prototype.
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  return !isPlain && Object.keys(value).length === 0;
}

function classOf(value: object): string {
  const { constructor } = value as { readonly constructor?: unknown };
  return typeof constructor === 'function' ? constructor.name : 'object';
}

/** Whether the place is inside of the value: an object that holds itself has no end. */
function isWithin(value: unknown, place: Place, places: Places): boolean {
  for (let at: Place | undefined = place; at !== undefined; at = places.get(at.holder)) {
    if (at.holder === value) return true;
  }
  return false;
}

function pathOf(place: Place, places: Places): string {
  const around = places.get(place.holder);
  if (around === undefined) return '';
  const { holder, name } = place;
  const step = Array.isArray(holder)
    ? `[${name}]`
    : isIdentifier(name)
      ? `.${name}`
      : `[${JSON.stringify(name)}]`;
  return pathOf(around, places) + step;
}

function isIdentifier(name: string): boolean {
  return /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name);
}
