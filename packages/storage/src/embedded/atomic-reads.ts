/** `getAtomic`: reads the entries of several keys at one instant. */
import {
  type AtomicEntry as AnyAtomicEntry,
  type AtomicValue,
  checkedSignal,
  checkNames,
  namesOf,
  omissionsOf,
  type OmitValues,
  type OmitValuesOption,
  throwIfAborted,
  type TransactionOptions,
  type VersionFields,
} from '@kv/arguments';
import type { Version } from '@kv/hlc';

import type { LocalEngine } from '../engine/local-engine.js';
import { updateTimeoutMsMax } from '../limits.js';
import { integer } from '../options.js';
import type { Clock } from '../ports.js';
import { listOf } from './call-options.js';
import { isSameVersion } from './embedded-updates.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import type { StoreCodecs } from './store-codecs.js';
import { valueBytesAt, versionAt } from './stored-entry.js';

export type AtomicEntry<Value> = AnyAtomicEntry<Value, Version>;

/** The read never waits, so it cannot time out, and only a signal that has aborted already ends it. */
export interface AtomicReadOptions<Omitted extends OmitValues = OmitValues>
  extends OmitValuesOption<Omitted>, TransactionOptions {}

interface Parts {
  readonly engine: LocalEngine;
  readonly ports: { readonly clock: Clock };
}

const optionNames = namesOf<AtomicReadOptions>({ omitValues: true, signal: true, timeoutMs: true });

/** Encodings and iterators may call the application, which may write. So none of them runs between the reads of two keys. */
export function getAtomic<K extends AnyEncoding, V extends AnyEncoding, Omitted extends OmitValues>(
  { engine, ports }: Parts,
  codecs: StoreCodecs<K, V>,
  asked: Iterable<EncodableBy<K>>,
  options: AtomicReadOptions<Omitted>,
): (AtomicEntry<AtomicValue<DecodedBy<V>, Omitted>> | undefined)[] {
  let key: EncodableBy<K> | undefined;
  try {
    checkOptions(options);
    const keys = [...listOf(asked, 'keys')];
    const omissions = omissionsOf(options, keys);
    const forEachKey = <Result>(step: (index: number) => Result): Result[] =>
      keys.map((each, index) => {
        key = each;
        return step(index);
      });
    const encoded = forEachKey((index) => codecs.encodeKey(keys[index]!));
    const nowMs = ports.clock.nowMs();
    const stored = forEachKey((index) => readStored(engine, encoded[index]!, omissions[index]!, nowMs));
    return forEachKey((index) => {
      const entry = stored[index];
      const value = entry?.value && codecs.decodeValue(entry.value);
      return entry && { ...entry, value: value as AtomicValue<DecodedBy<V>, Omitted> };
    });
  } catch (error) {
    throw codecs.named(error, 'getAtomic', key, options);
  }
}

function checkOptions(options: AtomicReadOptions): void {
  const { signal, timeoutMs } = checkNames(options, optionNames);
  if (timeoutMs !== undefined) integer('timeoutMs', timeoutMs, { min: 1, max: updateTimeoutMsMax });
  if (signal !== undefined) throwIfAborted(checkedSignal(signal)!);
}

/** Returns the entry with a copy of its value's bytes. */
function readStored(
  engine: LocalEngine,
  key: Uint8Array,
  omission: boolean | VersionFields,
  nowMs: number,
): AtomicEntry<Uint8Array | undefined> | undefined {
  const { memory } = engine;
  memory.key.load(key);
  const location = engine.findLoaded();
  if (location === 0) return undefined;
  const expiresAtMs = memory.expiryAt(location) || undefined;
  if (expiresAtMs !== undefined && expiresAtMs <= nowMs) return undefined;
  const version = versionAt(memory, location);
  const bytes = valueBytesAt(memory, location);
  const isOmitted = typeof omission === 'boolean' ? omission : isSameVersion(omission, version);
  return {
    value: isOmitted ? undefined : new Uint8Array(bytes),
    valueBytes: bytes.length,
    version,
    expiresAtMs,
  };
}
