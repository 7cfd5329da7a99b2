import type { Votes } from './paxos.js';
import type { Standing } from './quorum.js';

/** What a member says of itself in answers to probes. It holds for the epoch of the answer. */
export interface Heartbeat extends Standing {
  /** Partitions that it owns are suspect. A member that owns nothing says so of any suspect partition. */
  readonly isRebuilding: boolean;
  /** That it has yet to merge in this joint view. */
  readonly partitionsLeft: number;
  /** Grows while it merges or drops partitions. */
  readonly progress: number;
  /** Of its records. */
  readonly bytes: number;
  /** The figure that its memory limit applies to. This and the limit are 0 for a member of an earlier release. */
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  /** It has recently had no room for records that it merged. */
  readonly hasFilledUp: boolean;
  /** How much more it can take (rule 48). A member of an earlier release does not say. */
  readonly headroom?:
    { readonly putBytes: number; readonly missedBytes: number; readonly isDiskFull: boolean } | undefined;
  /** As it was started; empty and 0 = as the view has them. */
  readonly zone: string;
  readonly weight: number;
  readonly votes: Votes;
}

/** By member: those that answer in this epoch, this one included. */
export type Heartbeats = ReadonlyMap<number, Heartbeat>;
