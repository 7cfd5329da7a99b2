/** Checks and encodes the arguments of `getAtomic` and `holdKeys`, and decodes the entries. */
import {
  type AtomicEntry as AnyAtomicEntry,
  atomicReadKeysMax,
  type AtomicValue,
  checkedSignal,
  checkNames,
  nameOfType,
  namesOf,
  namingCall,
  omissionsOf,
  type OmitValues,
  type OmitValuesOption,
} from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { Version } from '@kv/hlc';
import type { PackedEntry } from '@kv/proto';

import { keyBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Decoded, Encodable } from '../../arguments/encoding.js';
import { callerOptionNames } from '../../arguments/option-names.js';
import type { Attempts } from '../../operations/attempts.js';
import { versionOf } from '../../operations/kinds/entry.js';
import type { Bounds } from '../../operations/lifecycle/operation-traits.js';
import { type CallerOptions, checkedTimeoutMs, type ResolvedOptions } from '../../options.js';
import { checkMany, type Many } from '../calls/many.js';
import { type Hold, takeHold } from './holds.js';
import { readAtomically } from './read-in-parts.js';

export type AtomicEntry<Value> = AnyAtomicEntry<Value, Version>;

export interface AtomicReadOptions<Omitted extends OmitValues = OmitValues>
  extends CallerOptions, OmitValuesOption<Omitted> {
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

export async function getAtomic<K extends AnyEncoding, V extends AnyEncoding, Omitted extends OmitValues>(
  { attempts, options: client }: Parts<K, V>,
  asked: Many<Encodable<K>>,
  options: AtomicReadOptions<Omitted>,
): Promise<(AtomicEntry<AtomicValue<Decoded<V>, Omitted>> | undefined)[]> {
  const { onPart, mayChange } = checkNames(options, optionNames);
  for (const [name, given] of Object.entries({ onPart, mayChange }))
    if (given !== undefined && typeof given !== 'function')
      throw new TypeError(`${name}: a function is needed, not ${nameOfType(given)}`);
  checkMany(asked);
  // Other keys are read without a pause, so that the call keeps its place among the client's calls.
  const keys = Symbol.asyncIterator in asked ? await Array.fromAsync(asked) : [...asked];
  const atKey = <Result>(key: Encodable<K> | undefined, step: () => Result): Result =>
    namingCall({ operation: 'getAtomic', key, prefix: client.keys.prefixText, options }, step);
  const omissions = omissionsOf(options, keys);
  const wanted = keys.map((key, index) => ({
    key: atKey(key, () => keyBytes(client.keys, key)),
    omitsValue: omissions[index] as boolean | Version,
  }));
  const entries = await readAtomically(attempts, wanted, {
    bounds: boundsOf(client, options),
    onPart,
    mayChange: mayChange && ((entry) => mayChange(entryOf(entry, undefined))),
  });
  return entries.map((entry, index) => {
    if (entry.valueBytes === undefined) return undefined;
    const value = atKey(keys[index], () => entry.value && client.values.decode(entry.value, 'value'));
    return entryOf(entry, value as AtomicValue<Decoded<V>, Omitted>);
  });
}

export async function holdKeys<K extends AnyEncoding, V extends AnyEncoding>(
  { attempts, options: client }: Parts<K, V>,
  keys: Iterable<Encodable<K>>,
  options: CallerOptions,
): Promise<Hold> {
  const bounds = boundsOf(client, checkNames(options, callerOptionNames));
  checkMany(keys);
  const encoded = [...keys].map((key) => keyBytes(client.keys, key));
  if (encoded.length > atomicReadKeysMax)
    throw new KvError(
      'invalid-argument',
      `a hold has at most ${atomicReadKeysMax} keys, not ${encoded.length}`,
    );
  return takeHold(attempts, encoded, { forCommit: true, bounds });
}

function boundsOf(client: { readonly timeoutMs: number }, { timeoutMs, signal }: CallerOptions): Bounds {
  return {
    timeoutMs: timeoutMs === undefined ? client.timeoutMs : checkedTimeoutMs(timeoutMs),
    signal: checkedSignal(signal),
  };
}

function entryOf<V>({ valueBytes = 0, version, expiresAtMs }: PackedEntry, value: V): AtomicEntry<V> {
  return {
    value,
    valueBytes,
    version: versionOf(version),
    expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
  };
}
