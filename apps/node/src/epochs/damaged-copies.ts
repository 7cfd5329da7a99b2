import type { View } from '@kv/membership';
import type { StorageEngine } from '@kv/storage';

import type { FixedPlacement } from '../membership/views/placement.js';

type Engine = Pick<StorageEngine, 'damagedPartitions'>;

/**
 * Returns the partitions that this member refuses in a view, because it holds their only copy and that is damaged (rule 14).
 * A recovery is the operator's consent to go on with the records that are left.
 */
export function refusedPartitions(
  view: View,
  placement: FixedPlacement,
  engine: Engine,
): ReadonlySet<number> {
  return new Set(view.isRecovery ? [] : damagedOnlyCopies(placement, engine));
}

/** Returns the damaged partitions that no other member holds. */
export function damagedOnlyCopies({ lists, self }: FixedPlacement, { damagedPartitions }: Engine): number[] {
  return [...damagedPartitions].filter((partition) => lists[partition]!.join() === String(self));
}

/** Returns whether this member owns a suspect partition that it does not refuse, and so will rebuild by itself. */
export function awaitsRebuild(
  { placement, refused }: { readonly placement: FixedPlacement; readonly refused: ReadonlySet<number> },
  { suspectPartitions }: Pick<StorageEngine, 'suspectPartitions'>,
): boolean {
  return [...suspectPartitions].some((partition) => placement.owns(partition) && !refused.has(partition));
}
