import type { Timestamp, Version } from '@kv/hlc';
import type { HashRange } from '@kv/storage';

import type { Evidence } from '../quorum/evidence.js';
import type { ReadAnswers, WriteAnswers } from './answers.js';
import type { Bits } from './bits.js';
import type { CompareReply, DigestReply, ScanReply } from './replies.js';
import type { VersionColumn } from './version-column.js';

/**
 * One owner's copy, asked for many operations in one call: one message, one sync. A single operation is a batch of one. The
 * local replica and every remote one look alike (`createLocalReplica`, or an adapter over a transport).
 *
 * What an implementation owes its caller:
 *
 * - A reply shows durable state only (rule 7).
 * - A promise settles by its deadline. A coordinator that is done holds no memory for a replica that hangs, so whatever is
 *   kept until then is the transport's, which bounds it.
 * - A request that was answered is not delivered again: a copy of a refused write that arrives later and is stored
 *   would turn `not applied` into a lie (rule 12).
 */
export interface Replica {
  /**
   * New versions from their coordinator: drift is checked, the clock merged, both before anything is appended.
   *
   * Rejects, nothing having been applied, with KvError `corrupt` if a record is not intact,
   * `sent: false` if nobody waits any more.
   */
  writeBatch(batch: WriteBatch): Promise<WriteAnswers>;
  /** Versions that replicas have accepted already: write-backs and repairs. The clock is left alone. Else as `writeBatch`. */
  repairBatch(batch: RepairBatch): Promise<WriteAnswers>;
  /** The newest durable record of each key, tombstones and expired ones included. */
  readBatch(batch: ReadBatch): Promise<ReadAnswers>;
  /** One page of a partition, ordered by key. */
  scanPartition(operation: ScanOperation): Promise<ScanReply>;
  /** One page of all partitions that the replica owns, ordered by key. */
  readRange(operation: RangeOperation): Promise<ScanReply>;
  /** Of durable state (rule 7), to compare copies without reading them. Records that come in meanwhile may or may not be in it. */
  digest(operation: DigestOperation): Promise<DigestReply>;
  /** Narrows down where two copies differ. Only a hint: records are then read and repaired like any others. */
  compare(operation: CompareOperation): Promise<CompareReply>;
}

export interface WriteBatch extends Bounds {
  /** Laid end to end. */
  readonly records: Uint8Array;
  readonly wantPrevious: Bits;
  /** What each is expected to replace: if it is that, the previous record need not be shown. Undefined: nothing is. */
  readonly expected?: VersionColumn | undefined;
}

export interface RepairBatch extends Bounds {
  /** Laid end to end. */
  readonly records: Uint8Array;
  readonly evidence: Evidence;
  /** The sender's time, where that is another process (rule 16). */
  readonly at?: Timestamp;
}

export interface ReadBatch extends Bounds {
  readonly keys: readonly Uint8Array[];
  /** Not set: the record's head is enough. */
  readonly wantValue: Bits;
  /** The reading coordinator's time, which the replica merges into its own before it answers (rule 16). */
  readonly at: Timestamp;
  /** One for each key, to be promised first (rule 26). An answer that tells this very ballot as the key's promise has granted it. */
  readonly ballots?: readonly Version[] | undefined;
}

interface Bounds {
  /** Time left for the work, in milliseconds; 0 = no bound. Work whose time is over is not started. */
  readonly deadlineMs: number;
  /** Aborted when nobody waits for the reply any more. Never aborted for a write that was handed over. */
  readonly signal?: AbortSignal | undefined;
}

export interface ScanOperation extends Bounds {
  readonly partition: number;
  /** Only keys that begin with it; empty = all. */
  readonly prefix: Uint8Array;
  /** Only keys behind this one; empty = from the start. */
  readonly after: Uint8Array;
  /** Bounds of the page; at least one record is returned if there is one. */
  readonly limit: number;
  readonly bytesMax: number;
  /** As in `ReadBatch`. */
  readonly at: Timestamp;
  /** For merging into another copy, which asks every owner: one that is suspect answers too, and says so (rule 14). */
  readonly rebuild?: boolean | undefined;
  /** The page holds the partition's promises in place of its records (rule 32). Default false. */
  readonly ofPromises?: boolean | undefined;
}

export interface RangeOperation extends Bounds, KeyBounds {
  /** Bounds of the page; at least one record is returned if there is one. */
  readonly limit: number;
  readonly bytesMax: number;
  /** Refuse rather than put all keys in order first, unless they are. */
  readonly isFew: boolean;
  /** Records may be shown with empty values. A member of an older release shows them whole. Default false. */
  readonly omitValues?: boolean | undefined;
  /** As in `ReadBatch`. */
  readonly at: Timestamp;
}

/** A range of keys, gone through in one direction. */
export interface KeyBounds {
  /** The first key that may be in it; empty = no bound. */
  readonly from: Uint8Array;
  /** Behind the last one; empty = no bound. */
  readonly before: Uint8Array;
  readonly reverse: boolean;
}

export interface DigestOperation extends Bounds {
  readonly partitions: readonly number[];
}

export interface CompareOperation extends Bounds, HashRange {
  /** Of the asking copy, one for each leaf (`leaves.ts`). */
  readonly sums: Uint32Array;
}

/**
 * No reply, so nothing is known of the request but whether it left: `sent: false` means that it was handed to no
 * transport and never will be, and is the only thing here that a write may call "not applied" (rule 12).
 */
export class ReplicaUnreachable extends Error {
  readonly code = 'unavailable';
  readonly sent: boolean;

  constructor(message: string, facts: { readonly sent: boolean; readonly cause?: unknown }) {
    super(message, facts.cause === undefined ? undefined : { cause: facts.cause });
    this.name = 'ReplicaUnreachable';
    this.sent = facts.sent;
  }
}

/** Whether a failed call may have reached the replica. Anything thrown that is not understood may have. */
export function mayHaveBeenSent(error: unknown): boolean {
  return (error as { sent?: unknown } | null | undefined)?.sent !== false;
}
