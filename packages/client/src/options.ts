import { checkNames, type CustomEncoding, nameOfType } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { Version } from '@kv/hlc';
import { ConsistencyLevel as LevelMessage } from '@kv/proto';
import type { WatchedKeys } from '@kv/watch';

import { type AnyEncoding, codecOf, type Encodable } from './arguments/encoding.js';
import type { Lifetime } from './arguments/lifetime.js';
import { clientOptionNames } from './arguments/option-names.js';
import {
  busyPollMsMax,
  bytesMaxDefault,
  operationsMaxDefault,
  scanLimitMax,
  timeoutMsDefault,
  timeoutMsMax,
} from './limits.js';
import type { Clock, Random, Timers } from './ports.js';
import type { ClientTransport } from './transport/transport.js';

/**
 * How many replicas have to answer: `one`, a majority (`quorum`), `all`; `linearizable` asks first and then stores. Only
 * the last three are ordered among each other.
 */
export type ConsistencyLevel = 'one' | 'quorum' | 'all' | 'linearizable';

export interface SecurityOptions {
  /** Encrypts, and checks the nodes' certificates; `true`: against the authorities that Node trusts. Default: plain text. */
  readonly tls?: boolean | TlsOptions | undefined;
  /** Of a user, as `kv users add` printed it. Without `tls` it travels in plain text. */
  readonly token?: string | undefined;
}

/** Each part as PEM, or as a file that is read again for each new connection. */
export interface TlsOptions {
  /** The authorities that sign the nodes' certificates. Default: those that Node trusts. */
  readonly ca?: string | Uint8Array | undefined;
  readonly caFile?: string | undefined;
  /** The client's own certificate and key, for mutual TLS. */
  readonly cert?: string | Uint8Array | undefined;
  readonly certFile?: string | undefined;
  readonly key?: string | Uint8Array | undefined;
  readonly keyFile?: string | undefined;
  /** The host name that the certificates of all nodes must have. Default: the host of each endpoint. */
  readonly serverName?: string | undefined;
}

export interface KvClientOptions<
  K extends AnyEncoding = 'utf8',
  V extends AnyEncoding = 'utf8',
> extends SecurityOptions {
  // The union types the functions of an encoding that is written in place: alone, the parameter would take its default there.
  /** Of keys: `utf8` (default), `json`, `binary`, or `{ name, encode, decode }`. */
  readonly keyEncoding?: K | CustomEncoding;
  /** Of values, likewise. */
  readonly valueEncoding?: V | CustomEncoding;
  /** Of operations that name none. Default `quorum`. */
  readonly consistency?: ConsistencyLevel;
  /** Of operations that name none, retries included, in milliseconds; not of scans. Default 5,000; sensible from 100 to 60,000. */
  readonly timeoutMs?: number;
  /** Operations that may be under way in this client; above it they are refused as `overloaded`. Default 65,536. */
  readonly operationsMax?: number;
  /** Likewise, the bytes of their keys and values. Default 128 MiB. */
  readonly bytesMax?: number;
  /** Send a read that takes longer than 95 of 100 to another owner as well, one in twenty at most. Default true. */
  readonly hedging?: boolean;
  /**
   * While few operations are under way, ask two owners of a key side by side, and so read at `quorum` and `linearizable`, and write
   * at `quorum`, without the way over a coordinator; a node coordinates if that does not do. Needs `hedging` and `routing`. Default true.
   */
  readonly coordinating?: boolean;
  /** Send each operation to an owner of its key, if that can be reached; false: to one endpoint, whatever the key. Default true. */
  readonly routing?: boolean;
  /**
   * Look for answers without a rest for so long after an operation began, in milliseconds, instead of sleeping until one comes: a
   * way of 100 µs takes half as long, and one of the machine's processors is busy meanwhile. For a client that does one thing at a
   * time and has a processor to itself. Default 0: never; at most 100.
   */
  readonly busyPollMs?: number;
}

/** What the client takes from outside; each has a real default. */
export interface KvClientPorts {
  readonly transport?: ClientTransport;
  readonly clock?: Clock;
  readonly timers?: Timers;
  readonly random?: Random;
}

export interface CallerOptions {
  /**
   * Gives the operation up: it rejects with the signal's reason (an `AbortError` unless another was given). A write
   * given up has an unknown outcome.
   */
  readonly signal?: AbortSignal | undefined;
  /** Of the whole operation, retries included, in milliseconds. */
  readonly timeoutMs?: number | undefined;
}

export interface ReadOptions extends CallerOptions {
  readonly consistency?: ConsistencyLevel | undefined;
}

export interface WriteOptions extends CallerOptions {
  readonly consistency?: ConsistencyLevel | undefined;
  /** False declines the previous value and saves its way over the network. Default true. */
  readonly previous?: boolean | undefined;
}

export interface PutOptions extends WriteOptions, Lifetime {}

/** Keeps options that may hold a condition from the overloads whose result is always applied. */
export interface Unconditional {
  readonly ifAbsent?: never;
  readonly ifVersion?: never;
}

export interface ConditionalOptions extends WriteOptions {
  /** A conditional write is always linearizable, whatever the client's level. */
  readonly consistency?: 'linearizable' | undefined;
}

export interface DeleteIfOptions extends ConditionalOptions {
  /** Only if the key has this version. `undefined` is an error: an absent key has no version. */
  readonly ifVersion: Version;
}

export interface PutIfVersionOptions extends DeleteIfOptions, Lifetime {
  /** The new value expires exactly when the replaced one would have. Default false. */
  readonly keepTtl?: boolean | undefined;
}

export interface PutIfAbsentOptions extends ConditionalOptions, Lifetime {
  /** Only if the key is absent, deleted or expired. False is no condition. */
  readonly ifAbsent: boolean;
}

export type PutIfOptions = PutIfAbsentOptions | PutIfVersionOptions;

export interface TouchOptions extends CallerOptions, Lifetime {}

/** The lifetime applies only if the increment creates the key. */
export interface IncrementOptions extends CallerOptions, Lifetime {}

/** Without a lifetime the key keeps its expiry; `ttlMs: 0` removes it. */
export interface UpdateOptions extends CallerOptions, Lifetime {}

export type MirrorOptions<K extends AnyEncoding = 'utf8'> = WatchedKeys<Encodable<K>> & {
  /** Of the stored keys and values, and 384 more for each entry. Beyond it the mirror ends with `memory-full`. Default 64 MiB. */
  readonly bytesMax?: number | undefined;
  /** Until the mirror is synced for the first time. Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /** Ends the mirror, also after it was synced. */
  readonly signal?: AbortSignal | undefined;
};

export interface LockOptions {
  /** How long the lock outlives a holder that has died, in milliseconds. Default 10,000; at least 2,000. */
  readonly ttlMs?: number | undefined;
  /** The least time for which the lock stays held, in milliseconds, even if its holder releases it or dies earlier. Default 0. */
  readonly minHoldMs?: number | undefined;
  /** Gives up waiting. It has no effect on a lock that was acquired. */
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for the lock, in milliseconds. Default: without limit. */
  readonly timeoutMs?: number | undefined;
}

export interface ScanOptions<K extends AnyEncoding = 'utf8'> extends ReadOptions {
  /** Only keys that begin with it: text or bytes, whatever the key encoding. */
  readonly prefix?: string | Uint8Array | undefined;
  /** Continue behind this key, the last one of an earlier scan. */
  readonly after?: Encodable<K> | undefined;
  /** In the order of keys, as `entries`, and not of partitions. Default false. */
  readonly ordered?: boolean | undefined;
  /** If it is ordered: from the last key to the first, and so to those before `after`. Default false. */
  readonly reverse?: boolean | undefined;
  /** Entries in all. */
  readonly limit?: number | undefined;
  /** Of each answer, in milliseconds: a whole scan may take hours. Default 60,000, whatever the client's. */
  readonly timeoutMs?: number | undefined;
}

/** Keys in the order of their bytes; a bound left out is none. */
export interface KeyRange<K extends AnyEncoding = 'utf8'> {
  /** Only keys that begin with it: text or bytes, whatever the key encoding. */
  readonly prefix?: string | Uint8Array | undefined;
  readonly gt?: Encodable<K> | undefined;
  readonly gte?: Encodable<K> | undefined;
  readonly lt?: Encodable<K> | undefined;
  readonly lte?: Encodable<K> | undefined;
}

export interface ClearOptions<K extends AnyEncoding = 'utf8'> extends KeyRange<K>, ReadOptions {}

export interface RangeOptions<K extends AnyEncoding = 'utf8'> extends KeyRange<K>, ReadOptions {
  /** From the last to the first. Default false. */
  readonly reverse?: boolean | undefined;
  /** At most so many entries. Default all. */
  readonly limit?: number | undefined;
  /** Of each answer, in milliseconds: all of them may take hours. Default 60,000, whatever the client's. */
  readonly timeoutMs?: number | undefined;
}

/** A Map: it has no names but these. */
const levelMessages: ReadonlyMap<ConsistencyLevel, LevelMessage> = new Map([
  ['one', LevelMessage.ONE],
  ['quorum', LevelMessage.QUORUM],
  ['all', LevelMessage.ALL],
  ['linearizable', LevelMessage.LINEARIZABLE],
]);

export const consistencyLevels: readonly ConsistencyLevel[] = [...levelMessages.keys()];

export type ResolvedOptions<K extends AnyEncoding, V extends AnyEncoding> = ReturnType<
  typeof resolveOptions<K, V>
>;

export function resolveOptions<K extends AnyEncoding, V extends AnyEncoding>(options: KvClientOptions<K, V>) {
  checkNames(options, clientOptionNames);
  const { keyEncoding = 'utf8', valueEncoding = 'utf8' } = options;
  const { consistency = 'quorum', timeoutMs = timeoutMsDefault } = options;
  const { operationsMax = operationsMaxDefault, bytesMax = bytesMaxDefault, routing = true } = options;
  const { hedging = true, coordinating = true, busyPollMs = 0 } = options;
  const max = Number.MAX_SAFE_INTEGER;
  return {
    keys: codecOf('keyEncoding', keyEncoding as K),
    values: codecOf('valueEncoding', valueEncoding as V),
    consistency: checkedConsistency(consistency),
    timeoutMs: checkedTimeoutMs(timeoutMs),
    operationsMax: checkedWhole(operationsMax, { name: 'operationsMax', min: 1, max }),
    routing: checkedBoolean(routing, 'routing'),
    hedging: checkedBoolean(hedging, 'hedging'),
    coordinating: checkedBoolean(coordinating, 'coordinating'),
    busyPollMs: checkedWhole(busyPollMs, { name: 'busyPollMs', min: 0, max: busyPollMsMax }),
    bytesMax: checkedWhole(bytesMax, { name: 'bytesMax', min: 1, max }),
  };
}

export function levelMessageOf(consistency: ConsistencyLevel): LevelMessage {
  return levelMessages.get(consistency) ?? levelMessages.get(checkedConsistency(consistency))!;
}

function checkedConsistency(value: ConsistencyLevel): ConsistencyLevel {
  if (levelMessages.has(value)) return value;
  if (typeof value !== 'string')
    throw new TypeError(`consistency: a string is needed, not ${nameOfType(value)}`);
  const allowed = consistencyLevels.join(', ');
  throw new KvError('invalid-argument', `consistency: one of ${allowed} is needed, not '${value as string}'`);
}

export function checkedTimeoutMs(timeoutMs: number): number {
  return checkedWhole(timeoutMs, { name: 'timeoutMs', min: 1, max: timeoutMsMax });
}

/** 0 = no limit, as on the wire. */
export function checkedScanLimit(limit: number | undefined): number {
  return limit === undefined ? 0 : checkedWhole(limit, { name: 'limit', min: 1, max: scanLimitMax });
}

export function checkedBoolean(value: boolean, name: string): boolean {
  if (typeof value === 'boolean') return value;
  throw new TypeError(`${name}: true or false is needed, not ${nameOfType(value)}`);
}

interface WholeBounds {
  readonly name: string;
  readonly min: number;
  readonly max: number;
}

export function checkedWhole(value: number, { name, min, max }: WholeBounds): number {
  if (typeof value !== 'number') throw new TypeError(`${name}: a number is needed, not ${nameOfType(value)}`);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new KvError(
    'invalid-argument',
    `${name}: a whole number from ${min} to ${max} is needed, not ${value}`,
  );
}
