import type { HybridLogicalClock, LeadDecisions } from '@kv/hlc';
import type { View, ViewDecisions } from '@kv/membership';
import type {
  CoordinatedView,
  Coordinator,
  CoordinatorObserver,
  Decisions,
  LocalReplicaPorts,
  Replica,
  ReplicaObserver,
  WatchesPorts,
} from '@kv/replication';
import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from './membership/views/placement.js';

/**
 * How a simulator puts a node together differently: to plant a bug, whose discovery proves a checker, and to record what
 * no client sees. In production there is none.
 */
export interface NodeComposition {
  /** Of coordinators, in the place of the sound ones. */
  readonly decisions?: Partial<Decisions> | undefined;
  /** Of the clock, in the place of the sound ones. */
  readonly leadDecisions?: Partial<LeadDecisions> | undefined;
  /** Of views, in the place of the sound ones. */
  readonly viewDecisions?: Partial<ViewDecisions> | undefined;
  /** What the coordinator is told of each view. */
  readonly coordinated?: ((view: CoordinatedView) => CoordinatedView) | undefined;
  /** In the place of `createLocalReplica`. */
  readonly localReplica?: ((ports: LocalReplicaPorts) => Replica) | undefined;
  /** Called once, with the engine that was opened; its result is used instead. */
  readonly engine?: ((engine: StorageEngine) => StorageEngine) | undefined;
  /** Called once, with what the node's watches rely on; its result is used instead. */
  readonly watchesPorts?: ((ports: NodeWatchesPorts) => NodeWatchesPorts) | undefined;
  /** False: deletes and expired records are dropped without a proof. Default true. */
  readonly retainTombstones?: boolean | undefined;
  /** How far ahead of its wall clock a node lets other times be. Default 500. */
  readonly maxDriftMs?: number | undefined;
  /** Above it purging goes on without an owner that is away. Default: a tenth of the memory limit. */
  readonly remainderBytesMax?: number | undefined;
  /** By which repairs may exceed the memory limit. Default: a quarter of it, and at least 64 MiB. */
  readonly memoryReserveBytes?: number | undefined;
  /** Of the room that is kept for a full disk; 0 = none. Default 64 MiB. */
  readonly diskReserveBytesMax?: number | undefined;
  readonly observer?: NodeObserver | undefined;
}

export interface NodeWatchesPorts extends WatchesPorts {
  readonly coordinator: Coordinator;
}

/** Called before what it tells of leaves the process. Must not throw, and decides nothing. */
export interface NodeObserver extends CoordinatorObserver, ReplicaObserver {
  /** Once for each `createNode`, as soon as the data is there. */
  opened?(event: OpenedEvent): void;
  /** The view that it starts with, and each one after it. */
  adopted?(view: View): void;
}

export interface OpenedEvent {
  /** To look into, for as long as the node runs. */
  readonly engine: StorageEngine;
  readonly hlc: HybridLogicalClock;
  readonly placement: FixedPlacement;
}
