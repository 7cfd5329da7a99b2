import type { JointOwners } from '../../ports.js';

/** The owners of a partition, in no particular order. Operations on partitions with the same owners are sent together. */
export interface ReplicaSet {
  readonly members: readonly number[];
  /** Whether the local replica holds the records. It is false for a member that is only a new owner. */
  readonly hasSelf: boolean;
  readonly joint: JointOwners | undefined;
}
