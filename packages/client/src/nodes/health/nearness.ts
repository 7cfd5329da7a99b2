/**
 * A node in the client's zone is nearer than all others.
 * Otherwise the round trips decide, where they differ by `nearerByMs` or more (protocol rule *Distance*).
 */
import { nearerByMs } from '@kv/streams';

import type { Member } from './member.js';

/** Returns the nearest of those that are not slow, or of all if all are slow. */
export function nearestOf(all: readonly Member[]): Member[] {
  return nearestByDistance(all.every(({ isSlow }) => isSlow) ? all : all.filter(({ isSlow }) => !isSlow));
}

/** Returns those that no other is nearer than. A node that is not measured yet is among them, unless another is in the client's zone. */
export function nearestByDistance(members: readonly Member[]): Member[] {
  const inZone = members.filter(({ isInZone }) => isInZone);
  if (inZone.length > 0) return inZone;
  const shortestMs = Math.min(...members.map(({ roundTrip }) => roundTrip.ms ?? Infinity));
  return members.filter(({ roundTrip }) => (roundTrip.ms ?? 0) < shortestMs + nearerByMs);
}

export function markBesideClient(members: readonly Member[]): void {
  for (const member of members)
    member.isBesideClient = members.some((other) => isBesideClient(member, other));
}

/** Returns whether the first node is beside the client, and nearer than the second. */
export function isBesideClient(member: Member, other: Member): boolean {
  if (member.isInZone) return !other.isInZone;
  const { ms = Infinity } = member.roundTrip;
  return ms < nearerByMs && ms + nearerByMs <= (other.roundTrip.ms ?? 0);
}
