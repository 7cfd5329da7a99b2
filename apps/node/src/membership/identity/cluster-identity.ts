import { createHash } from 'node:crypto';

import type { Peer } from '../../configuration/peer-list.js';

/** What the founders of a cluster agree on (protocol rule 22). */
export interface ClusterShape {
  /** The founders, sorted by id. */
  readonly peers: readonly Peer[];
  readonly replicationFactor: number;
  readonly partitions: number;
}

const clusterIdBytes = 16;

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

/**
 * Returns the id of a cluster that was founded with few replica sets. The id covers the owners, so a release that computes
 * other owners gets another id.
 */
export function groupedClusterIdOf(shape: ClusterShape, owners: readonly number[]): string {
  return idOf(['kv grouped cluster', clusterIdOf(shape), owners]);
}

function idOf(agreed: readonly unknown[]): string {
  return createHash('sha256')
    .update(JSON.stringify(agreed))
    .digest('hex')
    .slice(0, 2 * clusterIdBytes);
}
