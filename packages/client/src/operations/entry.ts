import { isUtf8 } from 'node:buffer';

import { KvError, type Outcome, toKvError } from '@kv/errors';
import { isTimestamp, type Timestamp, toDate, type Version } from '@kv/hlc';
import type { ScanEntry, Version as VersionMessage } from '@kv/proto';

import type { AnyEncoding, Codec, Decoded } from '../arguments/encoding.js';
import type { Lifetime } from '../arguments/lifetime.js';
import type { Previous } from './previous.js';

/** A value with what the store knows about it. */
export interface ValueEntry<V> {
  readonly value: V;
  readonly version: Version;
  /** Unix milliseconds; undefined = never. */
  readonly expiresAtMs: number | undefined;
}

export interface KeyValueEntry<K, V> extends ValueEntry<V> {
  readonly key: K;
}

/** One of many to put: a pair, as a Map has them, or what `scan` gives. Its own lifetime goes before that of the options. */
export type PutEntry<K, V> =
  | readonly [key: K, value: V]
  | (Lifetime & { readonly key: K; readonly value: V; readonly version?: Version });

export interface WriteResult<V> {
  /** The write took effect. Only a conditional write can be refused. */
  readonly applied: true;
  /** Of the write; greater than that of every quorum write acknowledged before it began. */
  readonly version: Version;
  /** What it replaced: a value, `undefined` for none, the symbol `unknown`. */
  readonly previous: Previous<V>;
}

/** A conditional write whose condition did not hold. Nothing has changed. */
export interface RefusedWrite<V> {
  readonly applied: false;
  /** The entry that was in the way; undefined if the key is absent. */
  readonly current: ValueEntry<V> | undefined;
}

export type ConditionalResult<V> = WriteResult<V> | RefusedWrite<V>;

interface EntryMessage {
  readonly value: Uint8Array;
  readonly version?: VersionMessage | undefined;
  readonly expiresAtMs: number;
}

export function valueEntryOf<V extends AnyEncoding>(
  codec: Codec<V>,
  { value, version, expiresAtMs }: EntryMessage,
): ValueEntry<Decoded<V>> {
  return {
    value: codec.decode(value, 'value'),
    version: versionOf(version),
    expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
  };
}

/** @throws KvError that names the key */
export function keyValueEntryOf<K extends AnyEncoding, V extends AnyEncoding>(
  keys: Codec<K>,
  values: Codec<V>,
  entry: ScanEntry,
): KeyValueEntry<Decoded<K>, Decoded<V>> {
  try {
    return { key: keys.decode(entry.key, 'key'), ...valueEntryOf(values, entry) };
  } catch (error) {
    throw unreadable(entry, error, 'a scan with after goes on behind this key');
  }
}

/** What does not fit the encoding, by its key, of which the caller knows nothing yet. */
export function unreadable({ key }: ScanEntry, error: unknown, advice: string): KvError {
  const { code, message, cause } = toKvError(error);
  const name = isUtf8(key) ? JSON.stringify(key.toString()) : `0x${key.toString('hex')}`;
  return new KvError(code, `${name}: ${message}; ${advice}`, { cause });
}

/** When a version was issued, by the clock of the node that issued it. */
export function versionDate({ timestamp }: Version): Date {
  return toDate(timestamp);
}

// Classes, for the reason that messages.ts gives.

export class WriteReceipt<V> implements WriteResult<V> {
  constructor(
    readonly version: Version,
    readonly previous: Previous<V>,
  ) {}

  /** A getter, so that programs which print or compare the result of a plain write see only its version and previous value. */
  get applied(): true {
    return true;
  }
}

class AssignedVersion implements Version {
  constructor(
    readonly timestamp: Timestamp,
    readonly node: number,
  ) {}
}

/** `outcome`: of the write that was answered. */
export function versionOf(version: VersionMessage | undefined, outcome?: Outcome): Version {
  if (version !== undefined && isTimestamp(version.timestamp)) {
    return new AssignedVersion(version.timestamp, version.node);
  }
  throw new KvError('internal', 'the node answered without a version; is it a kv node?', { outcome });
}

/** What the result of an operation holds for what was asked. @throws KvError `internal` if that is nothing */
export function answered<R>(response: R | undefined): R {
  if (response === undefined) throw noAnswer();
  return response;
}

export function noAnswer(outcome?: Outcome): KvError {
  return new KvError('internal', 'the node answered something else than it was asked; is it a kv node?', {
    outcome,
  });
}
