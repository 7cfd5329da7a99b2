import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from '../membership/views/placement.js';
import type { ViewKeeper } from '../membership/views/view-keeper.js';

/** Returns the damaged partitions that no other member holds. */
export function damagedOnlyCopies(
  { lists, self }: FixedPlacement,
  { damagedPartitions }: Pick<StorageEngine, 'damagedPartitions'>,
): number[] {
  return [...damagedPartitions].filter((partition) => lists[partition]!.join() === String(self));
}

/** Returns the partitions of this member that are damaged, or belong to a lost disk or an old copy, and that are not rebuilt yet. */
export function damagedOrLostCopies(
  placement: FixedPlacement,
  { damagedPartitions, suspectPartitions }: Pick<StorageEngine, 'damagedPartitions' | 'suspectPartitions'>,
  { state, isOldCopy }: Pick<ViewKeeper, 'state' | 'isOldCopy'>,
): number[] {
  const isLost = state.hasLostDisk || isOldCopy;
  return [...(isLost ? suspectPartitions : damagedPartitions)].filter((each) => placement.owns(each));
}

/** Returns whether this member owns a suspect partition that it does not refuse, and so will rebuild by itself. */
export function awaitsRebuild(
  { placement, refused }: { readonly placement: FixedPlacement; readonly refused: ReadonlySet<number> },
  { suspectPartitions }: Pick<StorageEngine, 'suspectPartitions'>,
): boolean {
  return [...suspectPartitions].some((partition) => placement.owns(partition) && !refused.has(partition));
}
