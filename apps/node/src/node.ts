import type { ChangeRequest, ChangeResponse } from '@kv/proto';
import type { AntiEntropyCounters, Coordinator, RebuildCounters } from '@kv/replication';

import type { Member } from './membership/views/members.js';
import type { Dismissal } from './membership/views/view-file.js';

/** A running member of a cluster. `start/create-node.ts` makes one. */
export interface Node {
  readonly id: string;
  readonly clusterId: string;
  /** host:port under which others reach it. */
  readonly address: string;
  /** On which it listens. */
  readonly port: number;
  /** Of metrics, health and the console, if there is one. */
  readonly httpPort: number | undefined;
  /** Requests from within the process, without a transport, and so with every right. */
  readonly coordinator: Coordinator;
  /** As this node sees them now. */
  members(): readonly Member[];
  isServing(): boolean;
  /** Partitions of which records may have been lost here: they are being rebuilt from other members, and do not count. */
  suspectPartitions(): ReadonlySet<number>;
  /** Running totals of what it does beside its clients' work. */
  background(): { readonly rebuild: RebuildCounters; readonly antiEntropy: AntiEntropyCounters };
  /** As `Change` of the Cluster service. */
  change(request: ChangeRequest): Promise<ChangeResponse>;
  /** Resolves if it has stopped by itself: above all when it was removed. */
  dismissed(): Promise<Dismissal>;
  /** Resolves once it serves; rejects with KvError `closed` if it is stopped first. */
  serving(): Promise<void>;
  /**
   * Takes no more requests, lets running ones finish for at most so long (default 5,000 ms; 0 = not at all), makes
   * everything durable and lets go of all it holds. A second call joins the first.
   */
  stop(options?: { readonly drainMs?: number }): Promise<void>;
}
