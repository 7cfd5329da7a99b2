import type { KvError } from '@kv/errors';
import type { Timestamp } from '@kv/hlc';

import type { AppendedBatch, RecordMemory } from '../memory/record-memory.js';
import type { LogPosition } from '../record/log-position.js';

/** The part of the memory from which the log takes appended records. */
export type LogSource = Pick<RecordMemory, 'appended' | 'untakenBytes' | 'takeAppended'>;

export type LogState =
  | { readonly kind: 'open' }
  /** The disk is full. The log refuses records, and keeps retrying those that it holds. */
  | { readonly kind: 'full' }
  /** The log has failed permanently. */
  | { readonly kind: 'failed'; readonly error: KvError }
  | { readonly kind: 'closed' };

/** The write-ahead log makes the records of a memory durable. */
export interface WriteAheadLog {
  readonly state: LogState;
  /** Tells the log that records were appended to the memory, which become part of the next batch. */
  kick(): void;
  /** Everything up to here is as durable as the level promises. */
  readonly written: LogPosition;
  /**
   * Is true if acknowledged records could not be synced because the disk was full. Only a
   * checkpoint can make them durable.
   */
  readonly needsCheckpoint: boolean;
  /** The sequence of the newest batch that is as durable as the level promises. */
  readonly sequence: number;
  /** The sequence of the newest batch that this run has put on stable storage, or 0 before the first. */
  readonly syncedSequence: number;
  durable(position: LogPosition): Promise<void>;
  isDurable(position: LogPosition): boolean;
  readonly ceiling: Timestamp;
  persistCeiling(ceiling: Timestamp): Promise<void>;
  /**
   * Ends the file: what is appended from now on goes into the file of this sequence, which is yet to be made.
   *
   * @param above the sequence must exceed this one, even if that takes an empty file
   */
  rotate(above?: number): Promise<{ readonly sequence: number; readonly firstBatch: number }>;
  /** Resolves once everything appended before is on stable storage, whatever the durability level. */
  sync(): Promise<void>;
  /** Forgets the files with a sequence below this one, which a checkpoint has replaced. */
  release(below: number): void;
  /** Fails the log because of an error on the same disk. Returns the first error that failed it. */
  fail(error: unknown, what: string): KvError;
  /** Hands each batch of records taken from now on to `tap`, too, until the returned function is called. */
  tap(tap: LogTap): () => void;
  /** Resolves once everything appended before was taken from the memory, and given to the taps. */
  drain(): Promise<void>;
  stats(): LogStats;
  close(): Promise<void>;
}

/** The ranges are views of segments, valid until the log has written them: copy what is needed longer. */
export type LogTap = (batch: AppendedBatch) => void;

export interface LogStats {
  /** The total size of the files that no checkpoint covers. */
  readonly logBytes: number;
  /** The number of records appended since opening that are durable at the log's level. */
  readonly durable: number;
  readonly batches: number;
  readonly syncs: number;
  /** Bytes written by this run, headers included. */
  readonly logBytesWritten: number;
}
