/** The JSON between the console and the node that serves it. Both are of one release, so it may change with any. */

/** `GET api/ring` */
export interface Ring {
  /** Index = partition; member numbers in order of preference. */
  readonly owners: readonly (readonly number[])[];
}

/** `GET api/overview` */
export interface Overview {
  readonly clusterId: string;
  /** With another one the ring may be another. */
  readonly epoch: number;
  /** Id of the node that answers. */
  readonly self: string;
  readonly nowMs: number;
  readonly latencyBoundsMs: readonly number[];
  readonly nodes: readonly NodeView[];
  readonly partitions: PartitionCounts;
}

export interface PartitionCounts {
  readonly withoutQuorum: number;
  /** Those of which fewer copies count than the replication factor asks for. */
  readonly lackingCopy: number;
}

export interface NodeView {
  readonly id: string;
  readonly number: number;
  readonly address: string;
  /** `joining`, `leaving`, `waiting` or `standby`; undefined for an ordinary member. */
  readonly role?: string | undefined;
  /** That it has yet to merge in the change under way. */
  readonly partitionsLeft?: number | undefined;
  /** Undefined: it does not answer. */
  readonly status?: StatusView | undefined;
  /** Undefined also for a node of an earlier release. */
  readonly activity?: Activity | undefined;
}

export interface StatusView {
  readonly serving: boolean;
  readonly version: string;
  readonly uptimeMs: number;
  readonly keys: number;
  readonly tombstones: number;
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  readonly damagedPartitions: readonly number[];
  /** How far its wall clock is at least ahead of the answering node's; negative: behind. */
  readonly clockOffsetMs: number;
  readonly leadMs: number;
  /** Undefined for a node of an earlier release. */
  readonly purging?: Purging | undefined;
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

/** `POST api/list` */
export interface ListRequest {
  readonly prefix: string;
  /** `next` of the page before. */
  readonly after?: string | undefined;
}

/**
 * A line of its answer. The first is a page, and each further page replaces it. `live` comes every second while the latest page is current.
 * `stale` is the last line.
 */
export type ListLine =
  ({ readonly type: 'page' } & KeyPage) | { readonly type: 'live' } | ({ readonly type: 'stale' } & Failure);

export interface KeyPage {
  readonly rows: readonly KeyRow[];
  /** Undefined on the last page. */
  readonly next?: string | undefined;
}

export interface KeyRow extends KeyText {
  /** The beginning of the value, on one line. */
  readonly preview: string;
  readonly bytes: number;
  /** 0 = never. */
  readonly expiresAtMs: number;
}

/** `POST api/get`, with a `KeyText`. `api/delete` takes the same, and `api/put` a `value` besides. */
export interface ValueView {
  readonly found: boolean;
  /** Base64 of what is no UTF-8. */
  readonly text: string;
  readonly isBase64: boolean;
  /** Only its beginning is shown. */
  readonly isCut: boolean;
  readonly bytes: number;
  /** 0 = never. */
  readonly expiresAtMs: number;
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

/** With every status but 200. */
export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly outcome?: string | undefined;
}
