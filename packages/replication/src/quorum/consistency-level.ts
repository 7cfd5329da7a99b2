import type { JointOwners } from '../ports.js';

/**
 * How many replicas an operation waits for (rule 23): one, a majority, all. `linearizable` is a majority too, and for a
 * write two rounds of it: query, then store as the version reserved (rule 10).
 */
export type ConsistencyLevel = 'one' | 'quorum' | 'all' | 'linearizable';

/** Majority of N: any two of them share a replica. */
export function quorumOf(replicationFactor: number): number {
  return (replicationFactor >>> 1) + 1;
}

export function replicasRequired(level: ConsistencyLevel, replicationFactor: number): number {
  switch (level) {
    case 'one':
      return 1;
    case 'quorum':
    case 'linearizable':
      return quorumOf(replicationFactor);
    case 'all':
      return replicationFactor;
  }
}

/** What these owners count for against a level. While owners change the old ones count, once a majority of the new ones is there too (rule 19). */
export function countOwners(members: readonly number[], joint: JointOwners | undefined): number {
  if (joint === undefined) return members.length;
  const among = (owners: readonly number[]): number =>
    owners.filter((owner) => members.includes(owner)).length;
  return among(joint.next) >= quorumOf(joint.next.length) ? among(joint.old) : 0;
}
