import { type KvError, toKvError } from '@kv/errors';
import type { HybridLogicalClock, Timestamp, Version } from '@kv/hlc';
import { hashKey, partitionOfHash, type RecordView } from '@kv/storage';

import type { ReplicaChannel } from '../messages/channel.js';
import type { ReadyOptions } from '../options.js';
import type { Clock, Placement, Random, Timers } from '../ports.js';
import { type ConsistencyLevel, quorumOf, replicasRequired } from '../quorum/consistency-level.js';
import type { Decisions } from '../quorum/decisions.js';
import type { Ownership } from '../quorum/ownership.js';
import type { ReadRepair } from '../repair/read-repair.js';
import type { OwnerOrder } from './batching/owner-order.js';
import type { Counters } from './counters.js';
import type { Health } from './health.js';
import type { CoordinatorObserver } from './observer.js';
import type { CallOptions } from './requests.js';
import type { PageQueue } from './scans/page-queue.js';
import type { SoftTimeouts } from './soft-timeouts.js';
import type { Promises } from './submissions.js';
import type { Forwarder } from './updates/forwarding.js';
import type { Updates } from './updates/updates.js';
import type { DeferredReplication } from './writes/deferred-replication.js';
import type { RecordArena } from './writes/record-arena.js';
import type { TimestampIssuer, TimestampResult } from './writes/timestamp-issuer.js';

export interface CoordinatorPorts {
  readonly placement: Placement;
  /** The way to a member; undefined = there is none now, which counts as unreachable, not sent. */
  readonly replica: (member: number) => ReplicaChannel | undefined;
  /**
   * What the local replica holds at this moment, durable or not: replicas need not show a previous record that is the same. May
   * throw, which is as good as nothing. Default: nobody knows, and each previous record is shown.
   */
  readonly peek?: ((key: Uint8Array) => RecordView | undefined) | undefined;
  /** Of the newest purge round that this member entered. Default: there was none. */
  readonly purgeFloor?: (() => Timestamp) | undefined;
  /** Why updates are not offered yet, if they are not (rule 33). Default: they never are. */
  readonly updatesRefusal?: (() => KvError | undefined) | undefined;
  /** Default: this member keeps the queues of all its updates itself. */
  readonly forwarder?: Forwarder | undefined;
  /** Without it every member counts as well. */
  readonly health?: Health | undefined;
  /** For the pauses between ballots. Default: they are not random. */
  readonly random?: Random | undefined;
  readonly timestamps: TimestampIssuer;
  readonly hlc: HybridLogicalClock;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Default: the sound ones. */
  readonly decisions?: Decisions | undefined;
  readonly observer?: CoordinatorObserver | undefined;
}

/** What the epochs of a coordinator share. */
export interface Lasting {
  readonly counters: Counters;
  readonly pages: PageQueue;
  /** Of all scans. */
  readonly readAhead: { bytes: number };
  readonly updates: Updates;
  /** In the newest view. */
  readonly get: Promises['get'];
}

/** What all operations of one coordinator share. */
export interface Context extends CoordinatorPorts, Lasting {
  readonly options: ReadyOptions;
  readonly ownership: Ownership;
  readonly decisions: Decisions;
  readonly readRepair: ReadRepair;
  /** After them an owner that has not answered is thought to hang. */
  readonly softTimeouts: SoftTimeouts;
  /** After them others are asked instead of it. */
  readonly hedges: SoftTimeouts;
  readonly ownerOrder: OwnerOrder;
  readonly deferred: {
    /** For records that reads by other nodes would miss. */
    readonly soon: DeferredReplication;
    /** For those that they seldom look for. */
    readonly later: DeferredReplication;
  };
  readonly records: RecordArena;
  /** Operations of batches whose callers wait. */
  readonly waiting: { operations: number };
}

export function partitionOfKey({ options }: Pick<Context, 'options'>, key: Uint8Array): number {
  return partitionOfHash(hashKey(key), options.partitions);
}

export function ownersOf({ placement }: Context, partition: number) {
  return { owners: placement.owners(partition), joint: placement.joint?.(partition) };
}

/** What the local replica holds, if that is known. One that throws here refuses the operation, too. */
export function ownCopy({ peek }: Context, key: Uint8Array): RecordView | undefined {
  try {
    return peek?.(key);
  } catch {
    return undefined;
  }
}

/** Every member knows promises (rule 33). */
export function offersUpdates({ updatesRefusal }: Context): boolean {
  return updatesRefusal !== undefined && updatesRefusal() === undefined;
}

export function requiredFor({ options }: Pick<Context, 'options'>, level: ConsistencyLevel): number {
  return replicasRequired(level, options.replicationFactor);
}

/** Replicas that must hold a version before it is returned (rule 8): a majority, where more than one was asked for. */
export function holdersFor({ options }: Pick<Context, 'options'>, required: number): number {
  return Math.min(required, quorumOf(options.replicationFactor));
}

/** What the client allows (rule 11). */
export interface TimestampRange {
  readonly lowerBound: Timestamp | undefined;
  readonly upperBound: Timestamp | undefined;
}

/** Above the client's lower bound, and above what was met; never above its upper bound (rule 11). */
export function issueTimestamp(
  { timestamps, decisions }: Context,
  { lowerBound, upperBound }: TimestampRange,
  met: Timestamp | undefined,
): TimestampResult | Promise<TimestampResult> {
  const bound = decisions.lowerBound(lowerBound);
  const above = met !== undefined && (bound === undefined || met > bound) ? met : bound;
  return timestamps.issue({ above, notAfter: decisions.upperBound(upperBound) });
}

/** Rule 25: a version for a write whose client will name it. Undefined: none can be issued at once. */
export function reserveAhead(context: Context): Version | undefined {
  try {
    const issued = issueTimestamp(context, unbound, undefined);
    if (!('kind' in issued) || issued.kind === 'refused') return undefined;
    return context.decisions.versionReserved(versionOf(context, issued.timestamp));
  } catch {
    return undefined; // Whoever asked for it can do without.
  }
}

const unbound: TimestampRange = { lowerBound: undefined, upperBound: undefined };

/** Of the directory as it is now: a loss may have begun another incarnation while the timestamp was made (rule 17). */
export function versionOf({ options }: Context, timestamp: Timestamp): Version {
  return { timestamp, node: options.node() };
}

/** What the caller waits for, within what this coordinator allows. */
export function boundedTimeoutMs({ options }: Pick<Context, 'options'>, { timeoutMs }: CallOptions): number {
  const { requestTimeoutMs } = options;
  return Math.max(0, Math.min(timeoutMs ?? requestTimeoutMs, requestTimeoutMs));
}

/** The time at which a read asks (rule 16). @throws KvError `clock-drift` if the clock is out of its range altogether */
export function readTime({ hlc }: Pick<Context, 'hlc'>): Timestamp {
  try {
    return hlc.current();
  } catch (error) {
    throw toKvError(error);
  }
}

/** The time up to which this member may have called records expired (rule 16). */
export function latestTime({ hlc }: Pick<Context, 'hlc'>): Timestamp {
  return orCeiling(hlc, () => hlc.current());
}

/** From which the caller makes its next upper bound (rule 11): no bound of another write may have moved it. */
export function serverTime({ hlc }: Pick<Context, 'hlc'>): Timestamp {
  return orCeiling(hlc, () => hlc.wallTime());
}

/** A clock out of its range altogether must not turn an answer into an exception. */
function orCeiling(hlc: HybridLogicalClock, read: () => Timestamp): Timestamp {
  try {
    return read();
  } catch {
    return hlc.ceiling();
  }
}
