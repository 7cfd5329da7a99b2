/** Whether members have the memory for the partitions that a change gives them. */
import type { Heartbeats } from './heartbeat.js';
import { type Layout, shareOf } from './layout.js';
import type { View } from './view.js';

export interface Shortage {
  readonly member: number;
  /** Estimated from the mean size of a partition. */
  readonly bytesNeeded: number;
  readonly bytesMax: number;
}

/**
 * The members whose share would exceed their memory limit.
 *
 * @param view the present one, which may be the joint view of this very change
 * @param limits by member; a limit that is not known passes
 */
export function shortagesOf(
  { view, next }: { readonly view: View; readonly next: Layout },
  heartbeats: Heartbeats,
  limits: ReadonlyMap<number, { readonly memoryBytesMax: number }> = heartbeats,
): Shortage[] {
  const bytesEach = bytesPerPartition(view, heartbeats);
  return growingMembers(view.layout, next).flatMap((member) => {
    const bytesNeeded = Math.floor(shareOf(next, member) * bytesEach);
    const bytesMax = limits.get(member)?.memoryBytesMax ?? 0;
    return bytesMax > 0 && bytesNeeded > bytesMax ? [{ member, bytesNeeded, bytesMax }] : [];
  });
}

/** The members that own more partitions afterwards. All others get room by the change, so they never stand in its way. */
export function growingMembers(layout: Layout, next: Layout): number[] {
  return next.members.filter((member) => shareOf(next, member) > shareOf(layout, member));
}

/**
 * Measured on the members that hold just what they own. What a full member keeps in its reserve is left out, so that a machine of the
 * same size can take its place.
 */
function bytesPerPartition({ layout, next = layout }: View, heartbeats: Heartbeats): number {
  const growing = growingMembers(layout, next);
  let [bytes, partitions] = [0, 0];
  for (const [member, heartbeat] of heartbeats) {
    const share = shareOf(layout, member);
    if (share === 0 || heartbeat.suspects.size > 0 || growing.includes(member)) continue;
    bytes += Math.min(heartbeat.memoryBytes, heartbeat.memoryBytesMax) || heartbeat.bytes;
    partitions += share;
  }
  return partitions === 0 ? 0 : bytes / partitions;
}
