import { createHash } from 'node:crypto';

import type { Peer } from '../../configuration/peer-list.js';

/** What the founders of a cluster agree on (protocol rule 22). */
export interface ClusterShape {
  /** By id. */
  readonly peers: readonly Peer[];
  readonly replicationFactor: number;
  readonly partitions: number;
}

/** Length in bytes of a cluster id. */
const clusterIdBytes = 16;

/**
 * The id of a cluster that a list founded: a digest of what its members have to agree on. Members that were told different things
 * have different ids, and refuse each other's messages instead of disagreeing about who holds a key.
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

/** The id of a cluster that a list founded with few replica sets. It covers the owners, so releases that compute others differ in it. */
export function groupedClusterIdOf(shape: ClusterShape, owners: readonly number[]): string {
  return idOf(['kv grouped cluster', clusterIdOf(shape), owners]);
}

function idOf(agreed: readonly unknown[]): string {
  return createHash('sha256')
    .update(JSON.stringify(agreed))
    .digest('hex')
    .slice(0, 2 * clusterIdBytes);
}
