/** A member that lacks the memory for the partitions that a change gives it. */
import type { Heartbeats } from './heartbeat.js';
import { type Layout, receivedBy, shareOf } from './layout.js';
import { withFewestMoves } from './successors.js';
import type { View, ViewMember } from './view.js';

export interface Shortage {
  readonly member: number;
  /** This is estimated from the mean size of a partition. */
  readonly bytesNeeded: number;
  readonly bytesMax: number;
}

/**
 * Lists the members whose share would exceed their memory limit.
 *
 * @param view the current view, which may be the joint view of this very change
 * @param limits the memory limits by member; a member whose limit is unknown passes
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

/**
 * Lists the members whose cache should shrink before the change begins. Evicting during the change would come too late, because a
 * transfer is faster than eviction, and the tombstones of joint partitions are not purged.
 */
export function crowdedCachesOf(
  change: Parameters<typeof shortagesOf>[0],
  heartbeats: Heartbeats,
): Shortage[] {
  const limits = [...heartbeats]
    .filter(([, { eviction }]) => eviction !== undefined)
    .map(([member, each]) => [member, { memoryBytesMax: each.memoryBytesMax * cacheShareMax }] as const);
  return shortagesOf(change, heartbeats, new Map(limits));
}

/** Estimates the share of the stored bytes that eviction cannot free, given the prefixes in the heartbeats. */
export type PinnedShare = (heartbeats: Heartbeats) => number;

/** Lists the crowded caches, if eviction can make room in all (rule *Eviction*). Otherwise it would be in vain. */
export function cachesToShrink(
  change: Parameters<typeof shortagesOf>[0],
  heartbeats: Heartbeats,
  pinnedShare: PinnedShare,
): Shortage[] {
  const crowded = crowdedCachesOf(change, heartbeats);
  if (crowded.length === 0) return [];
  const share = pinnedShare(heartbeats);
  return crowded.every(({ bytesNeeded, bytesMax }) => bytesNeeded * share <= bytesMax) ? crowded : [];
}

export interface Replacement {
  readonly view: View;
  readonly next: Layout;
  readonly newcomer: ViewMember;
  /** The newcomer's memory limit. */
  readonly memoryBytesMax: number;
}

export interface CacheEstimates {
  readonly pinnedShare: PinnedShare;
  /** Returns the memory limit that a member last reported, even if it is down now. */
  readonly lastMemoryLimitOf: (member: number) => number | undefined;
}

/**
 * Returns whether a cache shrinks for a newcomer that would otherwise be refused (rule *Eviction*). A cache grows while its
 * smallest owner is gone, so it must shrink again for a machine of the same size. It does not shrink for a smaller
 * machine or an added member, whose low limit is more likely a mistake.
 */
export function shrinksForReplacement(
  { newcomer, memoryBytesMax, ...change }: Replacement,
  heartbeats: Heartbeats,
  { pinnedShare, lastMemoryLimitOf }: CacheEstimates,
): boolean {
  if (newcomer.replaces === 0) return false;
  const ownerLimits = change.view.layout.members.map(
    (member) => heartbeats.get(member)?.memoryBytesMax ?? Infinity,
  );
  const replacedBytesMax = lastMemoryLimitOf(newcomer.replaces) ?? Math.min(...ownerLimits);
  if (memoryBytesMax < equalLimitShareMin * replacedBytesMax) return false;
  const limits = new Map<number, { memoryBytesMax: number }>(heartbeats);
  const shortages = shortagesOf(change, heartbeats, limits.set(newcomer.number, { memoryBytesMax }));
  if (shortages.length === 0) return false;
  const share = pinnedShare(heartbeats);
  return shortages.every(({ bytesNeeded, bytesMax }) => bytesNeeded * share <= bytesMax * cacheShareMax);
}

/** The default limit follows a machine's memory, which differs a little among machines of one size. */
const equalLimitShareMin = 0.9;

/** This share of the memory limit lies above the threshold of eviction, and leaves room for the tombstones of the change. */
const cacheShareMax = 0.85;

/**
 * Returns the memory limit at which a member's partitions are as large as the growing members can hold after the change. It is
 * Infinity without a change, and while the member receives partitions, because its memory then tells nothing about their size.
 */
export function cacheBytesMaxOf(member: number, view: View, heartbeats: Heartbeats): number {
  const { layout, planned, next = planned } = view;
  if (next === undefined || (view.next !== undefined && receivedBy(layout, next, member) > 0))
    return Infinity;
  const share = shareOf(layout, member);
  if (share === 0) return Infinity;
  const limits = growingMembers(layout, next).map((growing) => {
    const heartbeat = heartbeats.get(growing);
    if (heartbeat?.eviction === undefined) return Infinity;
    return Math.floor((heartbeat.memoryBytesMax * share) / shareOf(next, growing));
  });
  return Math.min(...limits);
}

/**
 * The members that have no room for what they receive while they still hold what they give away, which they do until the change ends.
 *
 * @param joint a change that has not begun
 */
export function transitShortagesOf(joint: View, heartbeats: Heartbeats): Shortage[] {
  const { layout, next = layout } = joint;
  const bytesEach = bytesPerPartition({ ...joint, next: undefined }, heartbeats);
  return exchangingMembers(layout, next).flatMap((member) => {
    const heartbeat = heartbeats.get(member);
    // A member with suspect partitions is still dropping or rebuilding them, so its present size says little.
    const bytesHeld =
      heartbeat?.suspects.size === 0 ? heartbeat.memoryBytes : shareOf(layout, member) * bytesEach;
    const bytesNeeded = Math.floor(bytesHeld + receivedBy(layout, next, member) * bytesEach);
    const bytesMax = heartbeat?.memoryBytesMax ?? 0;
    return bytesMax > 0 && bytesNeeded > bytesMax ? [{ member, bytesNeeded, bytesMax }] : [];
  });
}

/** The members that both receive partitions and give some away, and whose disk is full. */
export function fullDisksIn({ layout, next = layout }: View, heartbeats: Heartbeats): number[] {
  return exchangingMembers(layout, next).filter((member) => heartbeats.get(member)?.headroom?.isDiskFull);
}

/**
 * A change that keeps the number of replica sets small also moves partitions between members
 * that stay. If these lack the room, the change moves as little as possible instead. Otherwise
 * a full cluster could not grow.
 */
export function withinRoom(joint: View, heartbeats: Heartbeats): View {
  const fits = transitShortagesOf(joint, heartbeats).length + fullDisksIn(joint, heartbeats).length === 0;
  return fits ? joint : withFewestMoves(joint);
}

function exchangingMembers(layout: Layout, next: Layout): number[] {
  return next.members.filter(
    (member) => receivedBy(layout, next, member) > 0 && receivedBy(next, layout, member) > 0,
  );
}

/** The members that own more partitions afterwards. All others get room by the change, so they never stand in its way. */
export function growingMembers(layout: Layout, next: Layout): number[] {
  return next.members.filter((member) => shareOf(next, member) > shareOf(layout, member));
}

/**
 * Returns the mean size of a partition, measured on the members that hold just what they own. What a full
 * member keeps in its reserve is left out, so that a machine of the same size can take its place.
 */
function bytesPerPartition({ layout, next = layout }: View, heartbeats: Heartbeats): number {
  let bytes = 0;
  let partitions = 0;
  for (const [member, heartbeat] of heartbeats) {
    const share = shareOf(layout, member);
    if (share === 0 || heartbeat.suspects.size > 0 || receivedBy(layout, next, member) > 0) continue;
    bytes += Math.min(heartbeat.memoryBytes, heartbeat.memoryBytesMax) || heartbeat.bytes;
    partitions += share;
  }
  return partitions === 0 ? 0 : bytes / partitions;
}
