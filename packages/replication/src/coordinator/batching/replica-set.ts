import type { JointOwners } from '../../ports.js';

/** The owners of a partition, in no particular order. Operations on partitions with the same owners are sent together. */
export interface ReplicaSet {
  readonly members: readonly number[];
  /** Whether the local replica holds the records and is asked first. It is false for a member that is only a new owner, or whose disk is slow. */
  readonly hasSelf: boolean;
  readonly joint: JointOwners | undefined;
}
