import type { Ballot, Heartbeat, Vote } from '@kv/membership';
import type { Incarnation } from '@kv/replication';

import type { ProbedPeer } from './liveness/probe.js';

/** What membership needs from the other members. */
export interface PeerCalls {
  /** The heartbeats of the peers that answer in this epoch, and have accepted this member's incarnation. */
  readonly heartbeats: ReadonlyMap<number, Heartbeat>;
  /** Returns whether the member answered its last probe, in any epoch. */
  answers(member: number): boolean;
  /** Returns the peers whose last probe failed. */
  failing(): number[];
  /** Probes the chosen peers now, by default all of them. */
  refresh(isChosen?: (peer: ProbedPeer) => boolean): Promise<void>;
  askForVote(member: number, epoch: number, ballot: Ballot): Promise<VoteReply>;
}

export interface VoteReply extends Vote {
  readonly incarnations: readonly Incarnation[];
}
