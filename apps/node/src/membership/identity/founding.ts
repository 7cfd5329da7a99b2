/**
 * How a list of peers becomes a first view (rule 22). Earlier releases scatter the partitions, and this one groups them. The two
 * kinds of cluster have different ids, so nodes that disagree about the owners never accept each other's messages.
 */
import { firstView } from '@kv/membership';

import { clusterIdOf, type ClusterShape, groupedClusterIdOf } from './cluster-identity.js';

export interface Founding {
  readonly clusterId: string;
  readonly isGrouped: true | undefined;
}

/** Founds a new cluster. Groups gain nothing with at most one member more than copies, so there every release founds the same cluster. */
export function newFounding(shape: ClusterShape): Founding {
  return shape.peers.length > shape.replicationFactor + 1 ? groupedFounding(shape) : scatteredFounding(shape);
}

/** @returns undefined if this list did not found the cluster with that id */
export function foundingOf(shape: ClusterShape, clusterId: string): Founding | undefined {
  return [scatteredFounding(shape), newFounding(shape)].find((founding) => founding.clusterId === clusterId);
}

export function scatteredFounding(shape: ClusterShape): Founding {
  return { clusterId: clusterIdOf(shape), isGrouped: undefined };
}

function groupedFounding(shape: ClusterShape): Founding {
  const { layout } = firstView(shape.peers, { ...shape, isGrouped: true });
  return { clusterId: groupedClusterIdOf(shape, layout.owners), isGrouped: true };
}
