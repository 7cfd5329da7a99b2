import type { Level, WatchedKeys } from '@kv/testing/checkers';
import type { Durability } from '@kv/storage';

import type { FaultKind } from '../faults/fault-kinds.js';
import type { ProfileName } from './profiles.js';

/** Everything that a run is to do, as data: drawn from a seed, shown to people, and made smaller by the shrinker. */
export interface Plan {
  readonly seed: number;
  readonly profile: ProfileName;
  readonly cluster: ClusterPlan;
  readonly clients: readonly ClientPlan[];
  readonly operations: readonly PlannedOperation[];
  readonly watchers: readonly PlannedWatcher[];
  readonly faults: readonly PlannedFault[];
  /** Of the safety phase: what has not begun by then is left out, faults end. */
  readonly safetyMs: number;
}

export interface ClusterPlan {
  readonly nodes: number;
  /** So many of them create the cluster, the others are spare. Default: all. */
  readonly founders?: number | undefined;
  /** The founders' directories are as an earlier release left them, so the partitions are scattered. */
  readonly isScattered?: boolean | undefined;
  /** Of each node. Default: a limit that is never reached. */
  readonly memoryBytesMax?: number | undefined;
  /** Staged faults lose more than the guarantees cover, so no other fault loses any data. */
  readonly losesMajorities?: boolean | undefined;
  /** A full disk then refuses repairs and deletes too. */
  readonly lacksDiskReserve?: boolean | undefined;
  readonly replicationFactor: number;
  readonly partitions: number;
  readonly durability: Durability;
  /** 0 = off. */
  readonly snapshotIntervalMs: number;
  readonly requestTimeoutMs: number;
  /** `never`: checkers then know that a key without any record was never written. */
  readonly purging: 'never' | 'with-all' | 'without-absent';
  /** Of one packet: at least, and mean of what is added. */
  readonly delayMs: number;
  readonly delayVariesMs: number;
  /** Of each node's wall clock. */
  readonly skewsMs: readonly number[];
  /** Of each node's clocks. */
  readonly rates: readonly number[];
}

export interface ClientPlan {
  /** How its clocks differ from true ones. */
  readonly skewMs: number;
  readonly rate: number;
  /** Operations that it runs side by side. */
  readonly sequences: number;
  /** Index of the only node that it knows of; undefined = it knows them all. */
  readonly endpoint: number | undefined;
}

export interface PlannedOperation {
  readonly id: number;
  readonly client: number;
  /** Operations of one sequence follow each other. */
  readonly sequence: number;
  readonly kind: 'put' | 'delete' | 'get' | 'scan' | UpdateKind | 'lock';
  /** Of a scan: from which its range is made. */
  readonly key: string;
  readonly level: Level;
  /** If it is a put; 0 = it stays. */
  readonly ttlMs: number;
  /** Bytes of the value. */
  readonly valueBytes: number;
  /** Between the end of the one before and the beginning of this. */
  readonly thinkMs: number;
  readonly timeoutMs: number;
  /** After so long the application gives it up; 0 = it waits. */
  readonly abandonMs: number;
  readonly wantPrevious: boolean;
  /** How a lock is held. By default it has the shortest time to live, and is held briefly. */
  readonly hold?: { readonly ttlMs: number; readonly forMs: number };
}

/** A watch of one of the clients. It lasts from its beginning to the end of the run. */
export interface PlannedWatcher {
  readonly client: number;
  readonly keys: WatchedKeys;
  /** From the beginning of the safety phase. */
  readonly atMs: number;
  /** How long its reader takes for each change; 0 = no time. */
  readonly readMs: number;
  /** It leaves after so many marks, and resumes with its copy after `awayMs`; 0 = it stays. */
  readonly marksPerVisit: number;
  readonly awayMs: number;
}

/** A condition names the version that its client saw last. */
export type UpdateKind = 'put-if-absent' | 'put-if-version' | 'delete-if-version' | 'increment' | 'touch';

export function isUpdate(kind: PlannedOperation['kind']): boolean {
  return kind !== 'put' && kind !== 'delete' && kind !== 'get' && kind !== 'scan';
}

/** What changes a key: plain writes, these and updates, updates alone, increments alone, or locks. Its name tells. */
export type KeyUse = 'plain' | 'mixed' | 'alone' | 'counter' | 'lock';

export function keyUseOf(key: string): KeyUse {
  return (['mixed', 'alone', 'counter', 'lock'] as const).find((use) => key.startsWith(use)) ?? 'plain';
}

export function hasUpdatesAlone(key: string): boolean {
  return keyUseOf(key) !== 'plain' && keyUseOf(key) !== 'mixed';
}

/** Keys that are written only, and not touched by the liveness phase: nothing but anti-entropy makes their replicas equal. */
export function isCold(key: string): boolean {
  return key.startsWith('cold');
}

/** What the numbers mean depends on the kind; each kind reduces them to what exists. */
export interface PlannedFault {
  readonly id: number;
  readonly kind: FaultKind;
  /** From the beginning of the safety phase. */
  readonly atMs: number;
  readonly durationMs: number;
  /** Whom it hits, and in what company. */
  readonly target: number;
  readonly other: number;
  /** 0 to 1: how badly. */
  readonly amount: number;
}
