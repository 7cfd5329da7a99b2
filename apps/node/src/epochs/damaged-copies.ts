import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from '../membership/views/placement.js';

/** Returns the damaged partitions that no other member holds. */
export function damagedOnlyCopies(
  { lists, self }: FixedPlacement,
  { damagedPartitions }: Pick<StorageEngine, 'damagedPartitions'>,
): number[] {
  return [...damagedPartitions].filter((partition) => lists[partition]!.join() === String(self));
}

/** Returns the partitions of this member that are damaged, or were lost with its disk, and that are not rebuilt yet. */
export function damagedOrLostCopies(
  placement: FixedPlacement,
  { damagedPartitions, suspectPartitions }: Pick<StorageEngine, 'damagedPartitions' | 'suspectPartitions'>,
  { hasLostDisk }: { readonly hasLostDisk: boolean },
): number[] {
  return [...(hasLostDisk ? suspectPartitions : damagedPartitions)].filter((each) => placement.owns(each));
}

/** Returns whether this member owns a suspect partition that it does not refuse, and so will rebuild by itself. */
export function awaitsRebuild(
  { placement, refused }: { readonly placement: FixedPlacement; readonly refused: ReadonlySet<number> },
  { suspectPartitions }: Pick<StorageEngine, 'suspectPartitions'>,
): boolean {
  return [...suspectPartitions].some((partition) => placement.owns(partition) && !refused.has(partition));
}
