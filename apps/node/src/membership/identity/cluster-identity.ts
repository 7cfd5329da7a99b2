/**
 * How a list of peers becomes a first view (rule *Bootstrap*). Earlier releases scatter the partitions, and this one groups them. The two
 * kinds of cluster have different ids, so nodes that disagree about the owners never accept each other's messages.
 */
import { createHash } from 'node:crypto';

import { firstView } from '@kv/membership';

import type { Peer } from '../../configuration/peer-list.js';

/** What the founders of a cluster agree on (protocol rule *Bootstrap*). */
export interface ClusterShape {
  /** The founders, sorted by id. */
  readonly peers: readonly Peer[];
  readonly replicationFactor: number;
  readonly partitions: number;
}

const clusterIdBytes = 16;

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

/** Founds a cluster with few replica sets. The id covers the owners, so a release that computes other owners gets another id. */
function groupedFounding(shape: ClusterShape): Founding {
  const { layout } = firstView(shape.peers, { ...shape, isGrouped: true });
  return { clusterId: idOf(['kv grouped cluster', clusterIdOf(shape), layout.owners]), isGrouped: true };
}

/**
 * Returns the id of a cluster that was founded from a list of peers. It is a digest of what the members must agree on.
 * Members with different settings get different ids, and refuse each other's messages instead of disagreeing about who holds
 * a key.
 *
 * @returns 32 hexadecimal digits
 */
export function clusterIdOf({ peers, replicationFactor, partitions }: ClusterShape): string {
  return idOf([
    'kv fixed cluster',
    peers.map(({ id, address }) => [id, address]),
    replicationFactor,
    partitions,
  ]);
}

function idOf(agreed: readonly unknown[]): string {
  return createHash('sha256')
    .update(JSON.stringify(agreed))
    .digest('hex')
    .slice(0, 2 * clusterIdBytes);
}
