import type { ChangeRequest, ChangeResponse } from '@kv/proto';
import type { AntiEntropyCounters, Coordinator, RebuildCounters } from '@kv/replication';

import type { Member } from './membership/views/members.js';
import type { Dismissal } from './membership/views/view-file.js';

/** A running member of a cluster. `start/create-node.ts` makes one. */
export interface Node {
  readonly id: string;
  readonly clusterId: string;
  /** The host:port at which others reach this node. */
  readonly address: string;
  /** The gRPC port on which this node listens. */
  readonly port: number;
  /** The port for metrics, health checks and the console, or undefined if it is off. */
  readonly httpPort: number | undefined;
  /** Runs requests from within the process. They bypass the transport, and so have every right. */
  readonly coordinator: Coordinator;
  /** Returns the members as this node sees them now. */
  members(): readonly Member[];
  isServing(): boolean;
  /** Returns the partitions that may have lost records here. They count in no quorum until they are rebuilt from other members. */
  suspectPartitions(): ReadonlySet<number>;
  /** Returns the running totals of rebuilding and anti-entropy. */
  background(): { readonly rebuild: RebuildCounters; readonly antiEntropy: AntiEntropyCounters };
  /** Changes the members, like the call `Change` of the Cluster service. */
  change(request: ChangeRequest): Promise<ChangeResponse>;
  /** Resolves if the node has stopped by itself, for example because it was removed from its cluster. */
  dismissed(): Promise<Dismissal>;
  /** Resolves once the node serves. It rejects with KvError `closed` if the node is stopped first. */
  serving(): Promise<void>;
  /**
   * Stops the node. It refuses new requests, and gives those in flight up to `drainMs` to finish (default 5,000; 0 ends them
   * at once). Then it makes everything durable, and releases its files and ports. A second call waits for the first.
   */
  stop(options?: { readonly drainMs?: number }): Promise<void>;
}
