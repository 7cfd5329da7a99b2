/** The result of `getAtomic` and its option `omitValues`. The client and the embedded store read that option alike. */
import { nameOfType } from '../encoding/bytes.js';
import type { VersionFields } from './conditions.js';

export interface AtomicEntry<Value, Version> {
  /** The value is undefined if `omitValues` has left it out. */
  readonly value: Value;
  /** The size of the stored value. */
  readonly valueBytes: number;
  readonly version: Version;
  /** When the value expires, in Unix milliseconds. It is undefined if the value never expires. */
  readonly expiresAtMs: number | undefined;
}

export type OmitValues = boolean | readonly (boolean | VersionFields | undefined)[] | undefined;

export interface OmitValuesOption<Omitted extends OmitValues = OmitValues> {
  /**
   * Leaves out all values, or says for each key whether to. A version leaves the value out if the key still has that version, which suits
   * a cache. Default false.
   */
  readonly omitValues?: Omitted | undefined;
}

/** The type of an entry's value, which can be undefined only if the call may omit values. */
export type AtomicValue<Value, Omitted> = Omitted extends false | undefined ? Value : Value | undefined;

/** Returns for each key whether its value is left out, or the version at which it is. */
export function omissionsOf(
  { omitValues = false }: OmitValuesOption,
  keys: readonly unknown[],
): (boolean | VersionFields)[] {
  if (typeof omitValues === 'boolean') return keys.map(() => omitValues);
  if (!Array.isArray(omitValues) || omitValues.length !== keys.length)
    throw new TypeError('omitValues: a boolean is needed, or an array with one item for each key');
  return Array.from(omitValues, checkedOmission);
}

function checkedOmission(given: unknown = false): boolean | VersionFields {
  if (typeof given === 'boolean') return given;
  const { timestamp = NaN, node = NaN } = (given ?? {}) as Partial<VersionFields>;
  if (Number.isSafeInteger(timestamp) && timestamp >= 0 && node >>> 0 === node) return { timestamp, node };
  throw new TypeError(
    `omitValues: each item must be a boolean, a version or undefined, not ${nameOfType(given)}`,
  );
}
