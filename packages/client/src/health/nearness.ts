/** A node in the client's zone is nearer than all others. Otherwise the round trips decide, where they differ by `nearerByMs` or more. */
import { nearerByMs } from '@kv/streams';

import type { Member } from './member.js';

/** Returns those that no other is nearer than, without the slow ones. A node that is not measured yet is among them, unless another is in the client's zone. */
export function nearestOf(all: readonly Member[]): Member[] {
  const members = all.every(({ isSlow }) => isSlow) ? all : all.filter(({ isSlow }) => !isSlow);
  const inZone = members.filter(({ isInZone }) => isInZone);
  if (inZone.length > 0) return inZone;
  const shortestMs = Math.min(...members.map(({ base }) => base.queue.roundTrip.ms ?? Infinity));
  return members.filter(({ base }) => (base.queue.roundTrip.ms ?? 0) < shortestMs + nearerByMs);
}

/** Returns whether the first node is beside the client, and nearer than the second. */
export function isBesideClient(member: Member, other: Member): boolean {
  if (member.isInZone) return !other.isInZone;
  const { ms = Infinity } = member.base.queue.roundTrip;
  return ms < nearerByMs && ms + nearerByMs <= (other.base.queue.roundTrip.ms ?? 0);
}
