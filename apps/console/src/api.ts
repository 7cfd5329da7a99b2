/** The JSON between the console and the node that serves it. Both are of one release, so it may change with any. */

/** `GET api/ring` */
export interface Ring {
  /** The owners of each partition, as member numbers in order of preference. */
  readonly owners: readonly (readonly number[])[];
}

/** `GET api/overview` */
export interface Overview {
  readonly clusterId: string;
  /** When the epoch changes, the ring may have changed too. */
  readonly epoch: number;
  /** Id of the node that answers. */
  readonly self: string;
  readonly nowMs: number;
  readonly latencyBoundsMs: readonly number[];
  /** What `kv doctor` finds, with the problems before the warnings. */
  readonly findings: readonly Readonly<Record<'severity' | 'what' | 'advice', string>>[];
  /** Is true until the queues have been read once for this user. Their findings are missing meanwhile. */
  readonly isCheckingQueues: boolean;
  /** The job queues that the user may read. A node of 0.17 sends none. */
  readonly queues?: readonly QueueRow[];
  readonly nodes: readonly NodeView[];
  readonly partitions: PartitionCounts;
  /** The user is undefined if the node has no users. */
  readonly user?: UserView | undefined;
}

/** The user who has asked, and the key prefixes of each permission. `read` and `write` include those of `admin`. */
export interface UserView extends Readonly<Record<'read' | 'write' | 'admin', readonly string[]>> {
  readonly name: string;
}

export interface PartitionCounts {
  readonly withoutQuorum: number;
  /** The number of partitions with fewer usable copies than the replication factor asks for. */
  readonly lackingCopy: number;
}

export interface NodeView {
  readonly id: string;
  readonly number: number;
  readonly address: string;
  /** `joining`, `leaving`, `waiting` or `standby`; undefined for an ordinary member. */
  readonly role?: string | undefined;
  /** The number of partitions that the node has yet to merge in the current change. */
  readonly partitionsLeft?: number | undefined;
  /** Is true for a newcomer in its first seconds, until all nodes reach it. */
  readonly isStarting?: boolean | undefined;
  /** The status is undefined if the node does not answer. */
  readonly status?: StatusView | undefined;
  /** The activity is undefined if the node does not answer. */
  readonly activity?: Activity | undefined;
  /** The disk is undefined if the node does not answer, or has no data directory. */
  readonly disk?: { readonly syncMs: number; readonly isSlow: boolean } | undefined;
}

export interface StatusView {
  readonly serving: boolean;
  readonly sick?: boolean | undefined;
  readonly version: string;
  readonly uptimeMs: number;
  readonly keys: number;
  readonly tombstones: number;
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  readonly damagedPartitions: readonly number[];
  readonly refused?: { readonly partitions: readonly number[] } | undefined;
  /**
   * A lower bound on how far this node's wall clock is ahead of the answering node's. It is negative if the
   * clock is behind.
   */
  readonly clockOffsetMs: number;
  readonly leadMs: number;
  readonly purging?: Purging | undefined;
  /** A node without `--evict-prefix` does not report this. */
  readonly eviction?: Eviction | undefined;
  /** A node reports this during a rebuild or a transfer. */
  readonly merging?: { readonly leftMs?: number | undefined } | undefined;
}

export interface Eviction {
  readonly prefixes: readonly string[];
  readonly evictedKeys: number;
  /** Is true while keys that may not be evicted leave the cache no room. */
  readonly isExhausted: boolean;
  /** Is true while eviction is exhausted and the owners name different prefixes. */
  readonly doPrefixesDiffer?: boolean | undefined;
}

export interface Purging {
  readonly remainderBytes: number;
  readonly purgedRecords: number;
  readonly blockers: readonly { readonly id: string; readonly reason: string; readonly durationMs: number }[];
}

/** Totals since the node started. They are its share of the clients' operations, so they may be fractions. */
export interface Activity {
  readonly clock: string;
  readonly reads: number;
  readonly writes: number;
  readonly errors: number;
  readonly getHits: number;
  readonly getMisses: number;
  /** The number of calls that were refused for load. */
  readonly refusals: number;
  /** The kinds of operation that were refused for load within the last minute. */
  readonly recentlyRefused: readonly string[];
  /** A count for each of `latencyBoundsMs`, and one for what took longer. */
  readonly latencies: readonly number[];
  readonly repairPasses: number;
  readonly repairedRecords: number;
}

/** A key that cannot be read or typed as it is has `\xNN` for some of its bytes, and `\\` for a backslash. */
export interface KeyText {
  readonly key: string;
  readonly isEscaped?: boolean | undefined;
}

/** A prefix, which may be escaped as a key is. */
export interface PrefixText {
  readonly prefix: string;
  readonly isEscaped?: boolean | undefined;
}

/** `POST api/list` */
export interface ListRequest extends PrefixText {
  /** To continue a listing, pass the `next` of the previous page. */
  readonly after?: string | undefined;
}

/**
 * One line of the answer to `api/list`. The first is a page, and each further page replaces it. `live` comes
 * every second while the latest page is current. `stale` is the last line.
 */
export type ListLine =
  ({ readonly type: 'page' } & KeyPage) | { readonly type: 'live' } | ({ readonly type: 'stale' } & Failure);

export interface KeyPage {
  readonly rows: readonly KeyRow[];
  /** The cursor for the next page. The last page has none. */
  readonly next?: string | undefined;
}

export interface KeyRow extends KeyText {
  /** The beginning of the value, on one line. */
  readonly preview: string;
  readonly bytes: number;
  /** The expiry time, or 0 if the key never expires. */
  readonly expiresAtMs: number;
}

/** A value in a form that a text field holds without changing it. */
export interface ValueText {
  readonly text: string;
  readonly encoding: Encoding;
}

/** `escaped` has `\xNN` for some bytes, and `\\` for a backslash. */
export type Encoding = 'plain' | 'escaped' | 'base64';

/** `POST api/get` */
export interface ValueRequest extends KeyText {
  /** How much of the value to send. The default is `start`. */
  readonly extent?: 'none' | 'start' | 'whole';
}

export interface ValueView extends ValueText {
  readonly found: boolean;
  /** The version is undefined if the key was not found. */
  readonly version?: string | undefined;
  /** Is true if `text` holds only the beginning of the value. */
  readonly isCut: boolean;
  readonly bytes: number;
  /** The expiry time, or 0 if the key never expires. */
  readonly expiresAtMs: number;
}

/** `POST api/put`. Without a `text`, the key keeps its value. */
export interface PutRequest extends KeyText, Partial<ValueText> {
  /** The version that the key must have, or `*` for any. Without one, the key must not exist. */
  readonly ifVersion?: string | undefined;
  /** The new time to live, or 0 for none. Without this field, the key keeps its expiry. */
  readonly ttlMs?: number | undefined;
}

/** `POST api/delete` */
export interface DeleteRequest extends KeyText {
  /** The version that the key must have, or `*` for any. */
  readonly ifVersion: string;
}

/** The answer to `api/put` and `api/delete`. */
export interface WriteResult {
  /** Is false if the condition did not hold, so that nothing was written. */
  readonly isApplied: boolean;
  /** What the key holds after the request. */
  readonly stored: ValueView;
}

/** `POST api/explain`, with a `KeyText` */
export interface Explanation {
  readonly partition: number;
  readonly verdict: string;
  readonly replicas: readonly {
    readonly member: string;
    readonly state: string;
    readonly wins: boolean;
    readonly issuedBy: string;
    readonly version?: string | undefined;
    readonly writtenAtMs?: number | undefined;
  }[];
}

/** The rows of `api/usage` and `api/top`. `kv/v1/usage.proto` describes their fields. */
export interface Ranking<Figures> {
  readonly total: KeyText & Figures;
  readonly prefixes: readonly (KeyText & Figures)[];
  readonly keys: readonly (KeyText & Figures)[];
  readonly missingMembers: readonly string[];
}

/** `POST api/usage`, with a `PrefixText` */
export interface UsageView extends Ranking<
  Readonly<Record<'keys' | 'bytes' | 'bytesWithoutExpiry', number>>
> {
  readonly unlistedBytesMax?: number | undefined;
  readonly firstLevelUnlistedBytesMax?: number | undefined;
  readonly sampledKeys?: number | undefined;
  readonly quotas: readonly {
    readonly prefix: string;
    readonly member: string;
    readonly usedBytes: number;
    readonly bytesMax: number;
  }[];
}

/** `POST api/top`, with a `PrefixText`. The answer takes a second. */
export interface TopView extends Ranking<Readonly<Record<'readsPerSecond' | 'writesPerSecond', number>>> {
  readonly sampledOperations?: number | undefined;
  readonly users: readonly {
    readonly name: string;
    readonly operationsPerSecond: number;
    readonly refusalsPerSecond: number;
  }[];
}

/** `QueueStats` of @kv/queue describes these fields. */
interface QueueFacts {
  readonly isPaused: boolean;
  readonly rateLimitedMs: number;
  readonly oldestWaitMs: number;
  readonly hasDueJobs: boolean;
}

export interface QueueRow extends QueueFacts, Readonly<Record<'dead' | 'workers' | 'pausedGroups', number>> {
  readonly name: string;
}

/** `POST api/queue`, with a `name` */
export interface QueueAnswer {
  /** The queue is undefined if the overview does not list it. */
  readonly queue?: QueueView | undefined;
}

export interface QueueView extends QueueFacts {
  /** The counts are undefined if they could not be read in time. */
  readonly counts?: Readonly<Record<'waiting' | 'running' | 'delayed' | 'dead', number>> | undefined;
  /** Each count stops at this number. */
  readonly countMax: number;
  readonly pausedGroups: readonly string[];
  readonly workers: readonly WorkerView[];
  readonly schedules: Listed<ScheduleView>;
  readonly deadJobs: Listed<DeadJobView>;
}

export interface WorkerView extends Readonly<Record<'running' | 'succeeded' | 'failed', number>> {
  readonly name: string;
}

export interface Listed<Row> {
  readonly rows: readonly Row[];
  /** Is false if there are more rows, or if the listing has failed or run out of time. */
  readonly isComplete: boolean;
}

interface JobView {
  readonly id: string;
  readonly group?: string | undefined;
  /** The job's data as JSON. A long text is cut, and then says so. */
  readonly data: string;
}

export interface ScheduleView extends JobView {
  readonly cron: string;
  readonly timeZone: string;
  readonly nextAtMs: number;
}

export interface DeadJobView extends JobView {
  readonly key: string;
  readonly attempt: number;
  readonly diedAtMs: number;
  readonly error: string;
}

/** `POST api/change-queue` */
export type QueueChange = { readonly name: string } & (
  | { readonly action: 'pause' | 'resume'; readonly group?: string | undefined }
  | { readonly action: 'retry' | 'remove'; readonly key: string }
);

export interface QueueChangeResult {
  /** Is false if there is no such dead job, or if it cannot be retried because its id is taken. */
  readonly isApplied: boolean;
}

/** The body of every response whose status is not 200. */
export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly outcome?: string | undefined;
}
