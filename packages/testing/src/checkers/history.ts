/**
 * A history describes a run of a key-value cluster for the checkers: the clients' requests and answers with
 * their times, and evidence that only an all-seeing observer has. Nothing here knows of the code under test;
 * a version is two plain numbers.
 *
 * A recorder must follow these rules:
 *
 * - Time is one clock that no node sees (of the simulation, not of a node). An operation came before another if it ended
 *   strictly before the other began, so events of one moment need an order: `createHistoryRecorder` sees to it.
 * - `client` is one client object: what it keeps in memory dies with it, so a restarted client gets a new number.
 * - Written values are unique over all operations.
 * - `stamps` are complete once the run is over: a stamp issued after the client gave up belongs to them too.
 * - A version is what clients see. A renewal writes a record again under a newer stamp, and is no write of the history.
 */
import type { Level, Outcome, Version } from './basic-types.js';
import type { LockOperation, UpdateOperation } from './updates/update-history.js';
import type { WatchHistory } from './watches/watch-history.js';

export type Operation = WriteOperation | ReadOperation;

interface Common {
  /** The id is unique within the history. */
  readonly id: number;
  readonly client: number;
  readonly key: string;
  readonly level: Level;
  readonly beganMs: number;
  /** When the client got its answer or gave up, the last attempt included; Infinity if it never did. */
  readonly endedMs: number;
}

export interface WriteOperation extends Common {
  readonly kind: 'put' | 'delete';
  /** The unique value of a put. A delete has none. */
  readonly value: string | undefined;
  /** Is true for a put with a time to live, which reads like a delete from some moment on. */
  readonly expires: boolean;
  /** The time to live, if it is known. 0 means forever. */
  readonly ttlMs?: number | undefined;
  /**
   * Every version under which a record of this operation may have been sent to a replica, in any attempt or
   * round and by any coordinator, whether or not the client learnt of it. An unused ticket does not count.
   */
  readonly stamps: readonly Stamp[];
  /** The outcome of all attempts together. */
  readonly outcome: Outcome;
  /** The acknowledged version, if the outcome is `ok`. */
  readonly version: Version | undefined;
  readonly previous: PreviousReport;
}

export interface Stamp {
  readonly version: Version;
  /**
   * Is true if the stamp's attempt was answered `not applied`. No replica may ever hold it, whatever the
   * operation's outcome.
   */
  readonly disowned: boolean;
  /**
   * Is true for a stamp from a key's queue of updates. Replicas may hold it even if it never takes effect.
   */
  readonly isTry?: boolean;
}

export type PreviousReport =
  | { readonly kind: 'not-asked' | 'unknown' | 'none' }
  /** `version` is set only if the interface reports it. */
  | { readonly kind: 'value'; readonly value: string; readonly version: Version | undefined };

export interface ReadOperation extends Common {
  readonly kind: 'get';
  /** The answer is undefined if the read failed. */
  readonly answer: ReadAnswer | undefined;
}

export type ReadAnswer =
  | { readonly kind: 'value'; readonly value: string; readonly version: Version }
  /** Not found: a delete or an expired put of this version hides the key. */
  | { readonly kind: 'hidden'; readonly version: Version }
  /** Not found: no replica knew the key. */
  | { readonly kind: 'nothing' }
  /** Not found, and the interface does not tell which of the two. */
  | { readonly kind: 'untold' };

/** The keys that an ordered scan covers. Bounds are compared as strings, so keys have to be ASCII. */
export interface ScannedRange {
  readonly prefix: string;
  /**
   * The scan began after this key. If it is empty, the scan began at the first key, or at the
   * last in reverse.
   */
  readonly after: string;
  readonly reverse: boolean;
}

/** One client's iteration over keys. */
export interface Scan {
  /** The id is unique among the scans of the history. */
  readonly id: number;
  readonly client: number;
  readonly level: Level;
  readonly beganMs: number;
  readonly endedMs: number;
  /** Without a range the scan covers all keys, in any order. */
  readonly range?: ScannedRange | undefined;
  /** Is true if the scan reached its end, and false if it failed after these entries. */
  readonly complete: boolean;
  /** The entries in the order in which they arrived. */
  readonly entries: readonly ScannedEntry[];
}

export interface ScannedEntry {
  readonly key: string;
  readonly value: string;
  readonly version: Version;
}

/**
 * Facts that only the simulation sees, and no client. Missing evidence is not judged, which `judged` in the
 * verdict shows.
 */
export interface Evidence {
  /**
   * Says for each acknowledgement of a coordinator, whether or not it arrived, how many replicas then held
   * this version or a newer one *on stable storage*, and how many its level requires. It is left out unless
   * durability is `always`.
   */
  readonly acknowledgements?: readonly Acknowledgement[];
  /** Every version that any replica ever appended to its log; repetitions do no harm. */
  readonly appended?: readonly Appended[];
  /** The state of each replica of each partition after the liveness phase. */
  readonly finals?: readonly FinalState[];
}

export interface Acknowledgement {
  /** The id of the write. */
  readonly operation: number;
  readonly holders: number;
  readonly required: number;
}

export interface Appended {
  readonly key: string;
  readonly version: Version;
}

export interface FinalState {
  readonly partition: number;
  readonly replica: number;
  /** The digest as text. Equal digests must have equal text. */
  readonly digest: string;
  /** The newest record of each key, including tombstones and expired records. */
  readonly records: readonly FinalRecord[];
}

export interface FinalRecord {
  readonly key: string;
  readonly version: Version;
  /** A tombstone has no value. */
  readonly value: string | undefined;
  /** Is true if the record expired and its value was dropped. Other replicas may still have the value. */
  readonly isRemainder?: boolean;
}

export interface History {
  readonly operations: readonly Operation[];
  readonly evidence: Evidence;
  /**
   * Is true if tombstones and expired records may have been purged, so that a key that nobody
   * knows may have been deleted.
   */
  readonly purges?: boolean;
  readonly scans?: readonly Scan[];
  readonly updates?: readonly UpdateOperation[];
  readonly locks?: readonly LockOperation[];
  readonly watches?: readonly WatchHistory[];
  /**
   * How much too early or too late a record may expire, given the clock skew during the run. Without it,
   * expiry times are not judged.
   */
  readonly expiryToleranceMs?: number | undefined;
  readonly drifts?: readonly Drift[] | undefined;
  /**
   * The spans, in order, in which no majority of the clocks agreed. Owners drop no expired value meanwhile
   * (protocol rule *Expiry*).
   */
  readonly clockDisputes?: readonly Pick<Drift, 'beganMs' | 'endedMs'>[] | undefined;
}

/** A span in which a member's clock was off by up to `errorMs`, perhaps without that member knowing it yet. */
export interface Drift {
  readonly member: number;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly errorMs: number;
}
