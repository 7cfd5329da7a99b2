import type { Timestamp } from '@kv/hlc';

import type { LogPosition } from '../record/log-position.js';
import type { RecordView } from '../record/record.js';

/**
 * Records in memory, as they lie in the log: end to end in large pieces of memory outside of the JavaScript heap, found
 * through an index of hash and location.
 *
 * What its users may rely on:
 *
 * - A record never changes once it was written. A view of one stays valid and right for as long as somebody holds it: the
 *   memory of a segment of which views were given out is never used again, but left to the garbage collector once the
 *   segment was cleaned. Holding a view keeps its whole segment in memory.
 * - What was appended in one turn of the event loop lies end to end in few ranges.
 * - A `LogPosition` counts words of 8 bytes appended by this run. It is told from where a record lies; records that were
 *   recovered, or moved by cleaning, have position 0: they are durable.
 */
export interface RecordMemory {
  readonly partitions: number;

  // --- recovery

  /**
   * Hints that about this many entries and promises will come in hash order, so that room can
   * be made at once.
   */
  expect(entries: number, promises?: number): void;
  /**
   * Allocates at least this many bytes, for reading a file into. All of `segment.bytes` may be filled, also
   * with data between the records. Records must begin at multiples of 8 bytes, below `recordStartsBelow`.
   */
  reserve(bytes: number): RecoverySegment;
  /**
   * Prefetches what `adopt` will need for the first few of these unverified records, and returns the offset
   * after them. It is only a hint.
   */
  fetchAhead(segment: RecoverySegment, offset: number, end: number): number;
  /** The newest stamp wins, as in apply. The record must have been verified (`verify` or `inspectRecord`). */
  adopt(segment: RecoverySegment, offset: number): void;
  /**
   * Ends adoption from a segment. It may be cleaned from now on, and is dropped if none of its
   * records was kept.
   */
  seal(segment: RecoverySegment): void;
  /** The largest timestamp of any record so far. `raiseNewest` adds the one that a manifest remembers. */
  readonly newestTimestamp: Timestamp;
  raiseNewest(timestamp: Timestamp): void;

  // --- the log

  /** Position of the newest record appended; 0 before the first. */
  readonly appended: LogPosition;
  /** The bytes that were appended and not yet taken for the log. */
  readonly untakenBytes: number;
  /**
   * Takes what was appended since the last call off the front, in order: all of it, or whole atomic batches up to about
   * `bytesMax`, at least one. The log keeps what it took until it is written, and tries again with the same ranges.
   */
  takeAppended(bytesMax: number): AppendedBatch;

  // --- checkpoints

  /**
   * Walks all records, then all promises, in the order of their keys' hashes. A key that exists throughout
   * comes once, whatever is written, cleaned or grown between two steps. A key that changes meanwhile may
   * come in any of its versions, or not at all.
   */
  liveRecords(): LiveCursor;
  /**
   * The number of keys that have a record, including tombstones. A checkpoint holds these and the promises.
   */
  readonly entries: number;
  readonly promises: { readonly size: number };
  /** The total size of the live records and promises. */
  readonly liveBytes: number;
}

/** A piece of memory into which recovery reads a file. */
export interface RecoverySegment {
  /** The segment's memory, which is not zeroed. Its start is aligned to 8 bytes. */
  readonly bytes: Uint8Array;
  /** Records that begin here or later cannot be adopted from this segment: copy them into the next one. */
  readonly recordStartsBelow: number;
  /**
   * Verifies the record at `offset`, which must end at or before `end`.
   *
   * @returns its length in bytes, or 0 if it is not intact
   */
  verify(offset: number, end: number): number;
  /** Works like `verify` for a long record, with a millisecond or two of work in each step. */
  verifyInSlices(offset: number, end: number): Generator<undefined, number>;
}

export interface AppendedBatch {
  /**
   * Views of segments, to be written in order. They are valid until the cleaner is told that
   * this batch is written.
   */
  readonly ranges: readonly Uint8Array[];
  readonly bytes: number;
  readonly records: number;
  /** The position of the last record. Once that is written, everything before it is too. */
  readonly position: LogPosition;
}

export interface LiveCursor {
  readonly done: boolean;
  /**
   * Copies records end to end into `into`, as many as fit, and at most some thousands: one slice of work. If the next one
   * does not fit into an empty buffer, nothing is copied, and `views` has it (and those of the same hash) instead.
   */
  next(into: Uint8Array): LiveSlice;
}

export interface LiveSlice {
  /** The numbers of bytes and records that were copied into the buffer. */
  readonly bytes: number;
  readonly records: number;
  /** Records that are longer than the buffer and were not copied. Write them from where they lie. */
  readonly views: readonly RecordView[];
}
