import type { Timestamp } from '@kv/hlc';

import type { FileSystem, Timers } from '../ports.js';
import type { RecordView } from '../record/record.js';

export interface InspectPorts {
  readonly fileSystem: FileSystem;
  readonly timers: Pick<Timers, 'nextTurn'>;
}

export interface ReadingPorts extends Pick<InspectPorts, 'timers'> {
  readonly fileSystem: Pick<FileSystem, 'openForRead'>;
}

/** What a data directory holds and what opening it would do, found out without changing anything. */
export interface DirectoryInspection {
  readonly directory: string;
  /** The manifest is undefined if it is missing or unreadable; `refusal` then says why. */
  readonly manifest: ManifestInspection | undefined;
  /** The reason why opening would fail, or undefined if it would succeed. */
  readonly refusal: string | undefined;
  /** Id of the process that has the directory, or had it when it died; undefined if none. */
  readonly lockedBy: number | undefined;
  /** All files: the manifest, the checkpoint, the logs in order, and then the others. */
  readonly files: readonly FileInspection[];
  /** What opening would find; undefined if it would be refused. */
  readonly recovery: RecoveryForecast | undefined;
  /**
   * If the manifest is damaged or missing, this is what the newest checkpoint and the logs behind it hold, going by their names.
   * The methods below then show those files.
   */
  readonly salvage?: RecoveryForecast | undefined;
  /**
   * The newest record of each key, tombstones and expired ones included, in no particular order. Iterate as often as you like. An intent
   * is resolved by this directory's status of its transaction, and statuses are left out.
   */
  entries(): Iterable<RecordView>;
  /** The keys whose newest record is an intent, in no particular order. */
  intents(): Iterable<InspectedIntent>;
  /** The highest promise of each key, in no particular order. `stamp` is its ballot. */
  promises(): Iterable<RecordView>;
  /**
   * Every intact record and promise of checkpoint and logs in the order of the files, those that were replaced included.
   * It reads the files again, so beside a writer it shows a later state.
   */
  records(): AsyncIterable<InspectedRecord>;
}

export interface ManifestInspection {
  readonly partitions: number;
  /** Is true for a replica, and false for an embedded store. */
  readonly retainTombstones: boolean;
  /**
   * If this is true, the files may hold promises and renewed records, and releases without
   * updates refuse the directory.
   */
  readonly areUpdatesAllowed: boolean;
  readonly incarnation: number;
  /** Partitions marked as having lost records. */
  readonly suspectPartitions: readonly number[];
  /** Sequence of the checkpoint that counts; 0 = none. */
  readonly snapshot: number;
  /** The log files that count: from the first to the last, empty if the last is below the first. */
  readonly logFirst: number;
  readonly logLast: number;
  readonly ceiling: Timestamp;
  /**
   * The durability level of a run that has the directory open or did not close it. It is undefined if
   * everything was synced.
   */
  readonly openAt: 'always' | 'interval' | 'os' | undefined;
}

export type FileRole =
  | 'manifest'
  | 'lock'
  | 'snapshot'
  | 'log'
  /** A crash left the file unfinished. Opening removes it. */
  | 'temporary'
  /** A log or checkpoint that nothing depends on any more, or never did; opening removes it, or sets it aside. */
  | 'not counted'
  /** An earlier opening set the file aside. */
  | 'set aside'
  | 'unknown';

export interface FileInspection {
  readonly name: string;
  readonly role: FileRole;
  readonly bytes: number;
  /** Only logs and checkpoints have content, whether they count or not. Those of an unknown format have none. */
  readonly content: FileContent | undefined;
}

export interface FileContent {
  readonly batches: number;
  /** The sequence numbers of the first and the last batch, or 0 if there is none. */
  readonly firstBatch: number;
  readonly lastBatch: number;
  /** The number of intact records, including tombstones and promises. */
  readonly records: number;
  readonly tombstones: number;
  readonly promises: number;
  /** Bytes of intact records. */
  readonly recordBytes: number;
  /** `short` means that the file ends within a batch that is not known to have been synced. */
  readonly end: 'complete' | 'short' | 'damaged';
  /** The number of bytes after the last whole batch. */
  readonly cutBytes: number;
  /** One sentence for each thing that is not as it was written. */
  readonly damage: readonly string[];
}

export interface RecoveryForecast {
  /** The number of records that would be read. */
  readonly records: number;
  /** The numbers of keys with a value, including expired ones, and of tombstones. */
  readonly keys: number;
  readonly tombstones: number;
  /** The number of keys that would have a promise. */
  readonly promises: number;
  /** The total size of the keys, tombstones and promises. */
  readonly liveBytes: number;
  /**
   * The size of the incomplete end of the log that would be cut off. Nothing says that it had been synced.
   */
  readonly cutBytes: number;
  /** One sentence for each damage. */
  readonly damage: readonly string[];
  /** Partitions that would be suspect, those marked before included. */
  readonly suspectPartitions: readonly number[];
  readonly incarnation: number;
  readonly newestTimestamp: Timestamp;
  readonly ceiling: Timestamp;
}

export interface InspectedIntent {
  readonly key: Uint8Array;
  /** What this directory says about the transaction. If that is `unknown`, other nodes may have committed it. */
  readonly outcome: 'committed' | 'aborted' | 'unknown';
}

export interface InspectedRecord {
  readonly file: string;
  /** The sequence number of the record's batch. */
  readonly batch: number;
  readonly record: RecordView;
}
