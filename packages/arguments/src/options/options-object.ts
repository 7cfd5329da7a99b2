import { nameOfType } from '../encoding/bytes.js';

/**
 * Refuses values that only look like empty options. A RegExp, an array or a promise has none of the properties that are read, so
 * `clear(/^tmp:/)` would mean `clear({})` and delete every key.
 *
 * Objects without a prototype, of another realm or of the application's own classes pass. So does any object that sets an option,
 * as an AbortController sets `signal`.
 *
 * @throws TypeError
 */
export function checkOptionsObject(options: unknown, names: ReadonlySet<string>): asserts options is object {
  const kind = otherKindOf(options);
  if (kind === undefined || setsOption(options, names)) return;
  const example = `{ ${[...names].join(', ')} }`;
  throw new TypeError(`options: an object is needed, not ${kind}; it may have ${example}`);
}

export function isOrdinaryObject(value: unknown): value is object {
  return typeof value === 'object' && otherKindOf(value) === undefined;
}

/** Describes the value for an error message, or returns undefined if it is an ordinary object. */
function otherKindOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return nameOfType(value);
  if (typeof (value as { then?: unknown }).then === 'function') return 'a promise (await it)';
  const tag = Object.prototype.toString.call(value);
  if (tag !== '[object Object]') return `this ${tag.slice('[object '.length, -1)}`;
  return Symbol.iterator in value || Symbol.asyncIterator in value ? 'an iterable' : undefined;
}

/** A method does not count as an option, since arrays have `reverse`. */
function setsOption(value: unknown, names: ReadonlySet<string>): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return [...names].some((name) => {
    const option = (value as Record<string, unknown>)[name];
    return option !== undefined && typeof option !== 'function';
  });
}
