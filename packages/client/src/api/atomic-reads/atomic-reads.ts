/** Checks and encodes the arguments of `getAtomic` and `holdKeys`, and decodes the entries. */
import { atomicReadKeysMax, checkedSignal, checkNames, nameOfType, namesOf } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { isTimestamp, type Version } from '@kv/hlc';
import type { PackedEntry } from '@kv/proto';

import { keyBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Decoded, Encodable } from '../../arguments/encoding.js';
import { callerOptionNames } from '../../arguments/option-names.js';
import type { Attempts } from '../../operations/attempts.js';
import { versionOf } from '../../operations/kinds/entry.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import { type CallerOptions, checkedTimeoutMs, type ResolvedOptions } from '../../options.js';
import { type Hold, takeHold } from './holds.js';
import { readAtomically } from './read-in-parts.js';

export interface AtomicEntry<V> {
  /** The value is undefined only if `omitValues` has left it out. */
  readonly value: V | undefined;
  /** The size of the stored value. */
  readonly valueBytes: number;
  readonly version: Version;
  /** When the value expires, in Unix milliseconds. It is undefined if the value never expires. */
  readonly expiresAtMs: number | undefined;
}

export interface AtomicReadOptions extends CallerOptions {
  /**
   * Leaves out all values, or says for each key whether to. A version leaves the value out if the key still has that version, which suits
   * a cache. Default false.
   */
  readonly omitValues?: boolean | readonly (boolean | Version | undefined)[] | undefined;
  /** A read in parts calls this after each part, with the change in the size of the values that it will return. An exception ends the read. */
  readonly onPart?: ((addedBytes: number) => void) | undefined;
  /**
   * Once a read in parts has failed under a hold, a key may be of another instant if this is true of its entries, which come without values.
   * Keys that are repeatedly deleted, or repeatedly get both a new value and a new expiry, still show one instant.
   */
  readonly mayChange?: ((entry: AtomicEntry<unknown>) => boolean) | undefined;
}

interface Parts<K extends AnyEncoding, V extends AnyEncoding> {
  readonly attempts: Attempts;
  readonly options: ResolvedOptions<K, V>;
}

const optionNames = namesOf<AtomicReadOptions>({
  signal: true,
  timeoutMs: true,
  omitValues: true,
  onPart: true,
  mayChange: true,
});

export async function getAtomic<K extends AnyEncoding, V extends AnyEncoding>(
  { attempts, options: client }: Parts<K, V>,
  keys: readonly Encodable<K>[],
  options: AtomicReadOptions,
): Promise<(AtomicEntry<Decoded<V>> | undefined)[]> {
  const { omitValues = false, onPart, mayChange } = checkNames(options, optionNames);
  const encoded = encodeKeys(client, keys);
  if (typeof omitValues !== 'boolean' && (!Array.isArray(omitValues) || omitValues.length !== keys.length))
    throw new TypeError('omitValues: a boolean is needed, or an array with one item for each key');
  for (const [name, given] of Object.entries({ onPart, mayChange }))
    if (given !== undefined && typeof given !== 'function')
      throw new TypeError(`${name}: a function is needed, not ${nameOfType(given)}`);
  const wanted = encoded.map((key, index) => ({
    key,
    omitsValue: typeof omitValues === 'boolean' ? omitValues : checkedOmission(omitValues[index]),
  }));
  const entries = await readAtomically(attempts, wanted, {
    bounds: boundsOf(client, options),
    onPart,
    mayChange: mayChange && ((entry) => mayChange(entryOf(entry, undefined))),
  });
  return entries.map((entry) =>
    entry.valueBytes === undefined
      ? undefined
      : entryOf(entry, entry.value && client.values.decode(entry.value, 'value')),
  );
}

export async function holdKeys<K extends AnyEncoding, V extends AnyEncoding>(
  { attempts, options: client }: Parts<K, V>,
  keys: readonly Encodable<K>[],
  options: CallerOptions,
): Promise<Hold> {
  const bounds = boundsOf(client, checkNames(options, callerOptionNames));
  const encoded = encodeKeys(client, keys);
  if (encoded.length > atomicReadKeysMax)
    throw new KvError(
      'invalid-argument',
      `a hold has at most ${atomicReadKeysMax} keys, not ${encoded.length}`,
    );
  return takeHold(attempts, encoded, { forCommit: true, bounds });
}

function encodeKeys<K extends AnyEncoding>(
  client: Pick<ResolvedOptions<K, never>, 'keys'>,
  keys: readonly Encodable<K>[],
): Buffer[] {
  const given: unknown = keys;
  if (!Array.isArray(given)) throw new TypeError(`an array of keys is needed, not ${nameOfType(keys)}`);
  return Array.from(keys, (key) => keyBytes(client.keys, key));
}

function boundsOf(client: { readonly timeoutMs: number }, { timeoutMs, signal }: CallerOptions): Bounds {
  return {
    timeoutMs: timeoutMs === undefined ? client.timeoutMs : checkedTimeoutMs(timeoutMs),
    signal: checkedSignal(signal),
  };
}

function checkedOmission(given: unknown = false): boolean | Version {
  if (typeof given === 'boolean') return given;
  const { timestamp = NaN, node = NaN } = (given ?? {}) as Partial<Version>;
  if (isTimestamp(timestamp) && node >>> 0 === node) return { timestamp, node };
  throw new TypeError(
    `omitValues: each item must be a boolean, a version or undefined, not ${nameOfType(given)}`,
  );
}

function entryOf<V>(
  { valueBytes = 0, version, expiresAtMs }: PackedEntry,
  value: V | undefined,
): AtomicEntry<V> {
  return {
    value,
    valueBytes,
    version: versionOf(version),
    expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
  };
}
