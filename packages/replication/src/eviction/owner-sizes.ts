/** Estimates how much memory the other owners need, from the records that this member holds (rule *Eviction*). */
import type { StorageEngine } from '@kv/storage';

/** Partitions of this member that have the same owners. */
export interface ReplicaSet {
  readonly owners: readonly number[];
  readonly partitions: readonly number[];
}

/**
 * Returns, for each owner, the kept memory that it would have if all its partitions were as large as those that it shares with this
 * member. The mean of all partitions here would not do, because those of a small owner hold less than the others. Eviction would
 * empty them, and still not bring that mean down.
 *
 * @param shares the number of partitions that each member owns
 */
export function ownerSizes(
  sets: readonly ReplicaSet[],
  shares: ReadonlyMap<number, number>,
  engine: Pick<StorageEngine, 'partitionBytes' | 'keptBytes'>,
): Map<number, number> {
  const partitionBytes = engine.partitionBytes();
  const shared = new Map<number, { bytes: number; partitions: number }>();
  for (const { owners, partitions } of sets) {
    const bytes = partitions.reduce((sum, partition) => sum + partitionBytes[partition]!, 0);
    for (const owner of owners) {
      const sums = shared.get(owner) ?? { bytes: 0, partitions: 0 };
      shared.set(owner, { bytes: sums.bytes + bytes, partitions: sums.partitions + partitions.length });
    }
  }
  let heldBytes = 0;
  for (let partition = 0; partition < partitionBytes.length; partition += 1)
    heldBytes += partitionBytes[partition]!;
  const memoryPerByte = engine.keptBytes / Math.max(1, heldBytes);
  return new Map(
    [...shared].map(([owner, { bytes, partitions }]) => [
      owner,
      (memoryPerByte * bytes * shares.get(owner)!) / partitions,
    ]),
  );
}
