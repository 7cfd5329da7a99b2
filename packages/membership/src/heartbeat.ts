import type { Votes } from './paxos.js';
import type { Standing } from './quorum.js';

/** The state that a member reports in its answer to a probe. It is valid for the epoch of the answer. */
export interface Heartbeat extends Standing {
  /**
   * Is true if a partition that the member owns is suspect. For a member that owns nothing, any suspect
   * partition counts.
   */
  readonly isRebuilding: boolean;
  /** The number of partitions that the member has yet to merge in this joint view. */
  readonly partitionsLeft: number;
  /** Clients keep the member busy (rule *Work limit*), so transfers rest. Default false. */
  readonly isUnderLoad?: boolean | undefined;
  /** This counter grows while the member merges or drops partitions. */
  readonly progress: number;
  /** The total size of the member's records. */
  readonly bytes: number;
  /** The memory use that the limit applies to. */
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  /** Is true if the member recently had no room for records that it merged. */
  readonly hasFilledUp: boolean;
  /** How much more the member can take (rule *Headroom*). */
  readonly headroom?:
    { readonly putBytes: number; readonly missedBytes: number; readonly isDiskFull: boolean } | undefined;
  /** What the member lets be evicted (rule *Eviction*). A member without `--evict-prefix` does not report it. */
  readonly eviction?:
    | {
        readonly prefixes: readonly string[];
        readonly keptBytes: number;
        readonly memoryBytesMax: number;
        readonly isReady: boolean;
      }
    | undefined;
  /**
   * The zone and weight that the member was started with. An empty zone or a weight of 0 keeps
   * the value in the view.
   */
  readonly zone: string;
  readonly weight: number;
  readonly votes: Votes;
}

/** The heartbeats of the members that answer in this epoch, including this one, by member number. */
export type Heartbeats = ReadonlyMap<number, Heartbeat>;
