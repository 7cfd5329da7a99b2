import { type Previous, withKey } from '@kv/arguments';
import { KvError, type Outcome, toKvError } from '@kv/errors';
import { isTimestamp, type Timestamp, toDate, type Version } from '@kv/hlc';
import type { GetResponse, Version as VersionMessage } from '@kv/proto';

import { type AnyEncoding, type Codec, type Decoded, keyFieldsOf } from '../../arguments/encoding.js';
import type { Lifetime } from '../../arguments/lifetime.js';

/** A value with its version and expiry. */
export interface ValueEntry<V> {
  readonly value: V;
  readonly version: Version;
  /** When the value expires, in Unix milliseconds. It is undefined if the value never expires. */
  readonly expiresAtMs: number | undefined;
}

export interface EntryMetadata extends Omit<ValueEntry<unknown>, 'value'> {
  /** The size of the stored value. */
  readonly valueBytes?: number | undefined;
}

export interface KeyValueEntry<K, V> extends ValueEntry<V> {
  readonly key: K;
}

/**
 * An entry for `putMany`: a `[key, value]` pair, or an object such as `scan` returns. Its own expiry overrides that of the
 * options.
 */
export type PutEntry<K, V> =
  | readonly [key: K, value: V]
  | (Lifetime & { readonly key: K; readonly value: V; readonly version?: Version });

/** Returns the key of an entry for `putMany` that has not been checked yet. */
export function keyOfEntry(entry: unknown): unknown {
  return Array.isArray(entry) ? entry[0] : (entry as { key?: unknown } | null | undefined)?.key;
}

export interface WriteResult<V> {
  /** The write took effect. Only a conditional write can be refused. */
  readonly applied: true;
  /** The version of the write. It is greater than that of every quorum write that was acknowledged before this one began. */
  readonly version: Version;
  /**
   * The value that the write replaced, or `undefined` if there was none. It is the symbol `unknown` if you passed
   * `previous: false`, if the value does not fit the encoding or the schema, or if the first answer was lost or late.
   * It is also `unknown` if the write raced a commit, or, except at `quorum`, any other write of the key.
   */
  readonly previous: Previous<V>;
}

/** A conditional write whose condition did not hold. Nothing has changed. */
export interface RefusedWrite<V> {
  readonly applied: false;
  /** The key's current entry, or `undefined` if the key is absent. */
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

export function metadataOf(response: GetResponse): EntryMetadata {
  return { ...versionAndExpiryOf(response), valueBytes: response.valueBytes };
}

export function versionAndExpiryOf({ version, expiresAtMs }: EntryMessage): EntryMetadata {
  return { version: versionOf(version), expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs };
}

/** Returns the error for an entry that does not fit the encoding. Its field `key` has the key, which the caller has not seen yet. */
export function unreadable<K extends AnyEncoding>(
  keys: Codec<K>,
  stored: Buffer,
  error: unknown,
  advice: string,
): KvError {
  const { code, message, cause } = toKvError(error);
  return withKey(new KvError(code, `${message}; ${advice}`, { cause }), keyFieldsOf(keys, stored));
}

/** Returns when a version was issued, by the clock of the node that issued it. That can be a second before its put or delete began. */
export function versionDate({ timestamp }: Version): Date {
  return toDate(timestamp);
}

// This is a class and not a literal, to avoid the pretenuring that `messages.ts` describes.

class AssignedVersion implements Version {
  constructor(
    readonly timestamp: Timestamp,
    readonly node: number,
  ) {}
}

/** Checks the version in a node's answer. If it is missing, the error gets this `outcome`. */
export function versionOf(version: VersionMessage | undefined, outcome?: Outcome): Version {
  if (version !== undefined && isTimestamp(version.timestamp)) {
    return new AssignedVersion(version.timestamp, version.node);
  }
  throw new KvError('internal', 'the node answered without a version; is it a kv node?', { outcome });
}

/** Returns the field of a result that answers the request. @throws KvError `internal` if the field is missing */
export function answered<R>(response: R | undefined): R {
  if (response === undefined) throw noAnswer();
  return response;
}

export function noAnswer(outcome?: Outcome): KvError {
  return new KvError(
    'internal',
    'the node sent an answer that does not match the request; is it a kv node?',
    {
      outcome,
    },
  );
}
