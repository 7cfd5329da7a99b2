import type { HybridLogicalClock, LeadDecisions } from '@kv/hlc';
import type { View, ViewDecisions } from '@kv/membership';
import type {
  CoordinatedView,
  Coordinator,
  CoordinatorObserver,
  Decisions,
  EvictorPorts,
  ExportPorts,
  Health,
  ImagesPorts,
  LocalReplicaPorts,
  Replica,
  ReplicaObserver,
  WatchesPorts,
} from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from './membership/views/placement.js';

/**
 * Lets a simulator put a node together differently: to plant a bug that a checker must find, or to record what no client
 * sees. Production uses none of it, so the node's code calls it `seams`.
 */
export interface NodeComposition {
  /** Replaces decisions of the coordinator. */
  readonly decisions?: Partial<Decisions> | undefined;
  /** Replaces decisions about the clock's lead. */
  readonly leadDecisions?: Partial<LeadDecisions> | undefined;
  /** Replaces decisions about views. */
  readonly viewDecisions?: Partial<ViewDecisions> | undefined;
  /** Changes what the coordinator is told about each view. */
  readonly coordinated?: ((view: CoordinatedView) => CoordinatedView) | undefined;
  /** Replaces `createLocalReplica`. */
  readonly localReplica?: ((ports: LocalReplicaPorts) => Replica) | undefined;
  /** Called once, with the engine that was opened; its result is used instead. */
  readonly engine?: ((engine: StorageEngine) => StorageEngine) | undefined;
  /** Called once, with what the node's watches rely on; its result is used instead. */
  readonly watchesPorts?: ((ports: NodeWatchesPorts) => NodeWatchesPorts) | undefined;
  /** Called once in a node that evicts, with what its evictor relies on; its result is used instead. */
  readonly evictorPorts?: ((ports: EvictorPorts) => EvictorPorts) | undefined;
  /** Called once, with what the exports that the node serves rely on; its result is used instead. */
  readonly exportPorts?: ((ports: ExportPorts) => ExportPorts) | undefined;
  /** Called once, with what the node's images rely on; its result is used instead. */
  readonly imagesPorts?: ((ports: ImagesPorts) => ImagesPorts) | undefined;
  /** If false, deletes and expired records are dropped without a proof. The default is true. */
  readonly retainTombstones?: boolean | undefined;
  /** How far ahead of its wall clock a node lets other times be. The default is 500. */
  readonly maxDriftMs?: number | undefined;
  /** Above this size of remainders, purging goes on without an owner that is away. The default is a tenth of the memory limit. */
  readonly remainderBytesMax?: number | undefined;
  /** Above this much used memory, several members may be left out. The default is 80 % of the limit. */
  readonly usedBytesMax?: number | undefined;
  /** How far repairs may exceed the memory limit. The default is a quarter of the limit, and at least 64 MiB. */
  readonly memoryReserveBytes?: number | undefined;
  /** The most disk space that is kept back for a full disk, or 0 for none. The default is 64 MiB. */
  readonly diskReserveBytesMax?: number | undefined;
  /** Replaces the least work that clients may have in flight. */
  readonly workLimitMin?: number | undefined;
  readonly observer?: NodeObserver | undefined;
}

export interface NodeWatchesPorts extends WatchesPorts {
  readonly coordinator: Coordinator;
}

/** Each method is called before the event becomes visible outside the process. An observer must not throw, and decides nothing. */
export interface NodeObserver extends CoordinatorObserver, ReplicaObserver {
  /** An operation has met a broken invariant, or another unexpected exception. */
  defect?(error: unknown): void;
  /** Called once for each `createNode`, as soon as the data has been read. */
  opened?(event: OpenedEvent): void;
  /** Called with the view that the node starts with, and with each later one. */
  adopted?(view: View): void;
}

export interface OpenedEvent {
  /** The observer may inspect the engine for as long as the node runs. */
  readonly engine: StorageEngine;
  readonly hlc: HybridLogicalClock;
  readonly placement: FixedPlacement;
  readonly health: Health;
}
