import type { JointOwners } from '../ports.js';

/**
 * How many replicas an operation waits for (rule *Consistency levels*):
 * one, a majority or all. `linearizable` waits for a majority too, and a write does so twice:
 * once to obtain a ticket, and once to store the record (rule *Tickets*).
 */
export type ConsistencyLevel = 'one' | 'quorum' | 'all' | 'linearizable';

/** Returns the size of a majority. Any two majorities share a replica. */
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

/**
 * Returns how many of these members count towards a level. While owners change, only the old ones count, and only once a majority of the new ones
 * is among the members too (rule *Joint quorums*).
 */
export function countOwners(members: readonly number[], joint: JointOwners | undefined): number {
  if (joint === undefined) return members.length;
  const among = (owners: readonly number[]): number =>
    owners.filter((owner) => members.includes(owner)).length;
  return among(joint.next) >= quorumOf(joint.next.length) ? among(joint.old) : 0;
}
