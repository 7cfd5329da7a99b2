import type { KvClient } from '@kv/client';

import type { Machine } from '../machines/machine.js';
import type { Load } from './load.js';
import type { ClusterSettings, SceneCluster, Zone } from './scene-cluster.js';

export type LayoutName = 'lan' | 'zones' | 'regions' | 'six' | 'nine';

/** A layout, with the zone of the affected node if there is one. With `any`, seed N affects node N. */
export type Variant = LayoutName | `${LayoutName}/${Zone | 'any'}`;

export const everyLayout: readonly LayoutName[] = ['lan', 'zones', 'regions', 'six'];

/** The guarantees allow this much time until a sick node is noticed. */
export const onsetMs = 2_500;

/** Something that the store has to tolerate. Each of its variants is a scene. */
export interface Condition extends ClusterSettings {
  readonly variants: readonly Variant[];
  /** The clock of the affected node is ahead by this much from the start. */
  readonly skewMs?: number;
  /** Runs before the application starts. */
  readonly prepare?: (parts: Pick<SceneParts, 'cluster' | 'node'>) => Promise<unknown>;
  /** Begins the phase `onset`, which lasts until a returned promise resolves, and at least `onsetMs`. */
  readonly begin?: (parts: SceneParts) => unknown;
  readonly duringMs?: number;
  /** Begins the phase `after`, in which the cluster recovers. */
  readonly end?: (parts: SceneParts) => unknown;
  readonly afterMs?: number;
  /** Whether nothing is broken, so that any alarm of a node or a client is a false one. */
  readonly isCalm?: boolean;
  /** Whether values above 1 MiB are in flight. A node really stalls while it copies one. */
  readonly hasLargeValues?: boolean;
  /** Whether the guaranteed times beside one sick node apply, within one region. */
  readonly hasTimeBounds?: boolean;
  /** The guaranteed time of an operation, if it is shorter than beside a frozen node. */
  readonly waitMsMax?: number;
  /** Whether most reads at `one` must stay in the application's region. */
  readonly readsNearby?: boolean;
  /** Whether the medians of the phase `during` must be those of the phase `before`, which `begin` then has to play. */
  readonly recovers?: boolean;
  /** No seed may exceed these figures, whatever the baseline says. */
  readonly figuresMax?: Readonly<Record<string, number>>;
  /** Whether only a defect fails the scene. */
  readonly isOnlyShown?: boolean;
}

/** The parts of a running scene that a condition can act on. */
export interface SceneParts {
  readonly cluster: SceneCluster;
  /** The affected node. */
  readonly node: Machine;
  readonly load: Load;
  /** The application's client with default timeouts. */
  readonly client: KvClient;
}
