import type { ViewMember } from './view.js';

/** The weights with which the members' clocks vote on the time. A majority is more than half of `total`. */
export interface ClockVotes {
  readonly total: number;
  readonly byMember: ReadonlyMap<number, number>;
  /** Exactly half of `total` confirms a time too. Such a half spans two zones, and has a right clock in it while most clocks are right. */
  readonly isHalfEnough?: boolean;
}

/**
 * Weighs the members' clocks (rule *Clock lead*). All weigh the same, unless one of three or more zones holds half of the
 * members or more. That zone may be one machine with one clock, so its members together get one vote less than the others.
 * It then has no majority by itself, and the others have one without it.
 */
export function clockVotesOf(members: readonly Pick<ViewMember, 'number' | 'zone'>[]): ClockVotes {
  const sizes = new Map<string | number, number>();
  for (const { number, zone } of members) sizes.set(zone || number, (sizes.get(zone || number) ?? 0) + 1);
  const [largest, size] = [...sizes].reduce((one, other) => (other[1] > one[1] ? other : one));
  const outside = members.length - size;
  const hasLargeZone = sizes.size >= 3 && size >= outside;
  // Both weights are multiplied by the zone's size, so that they are whole numbers and a tie is exact.
  const inWeight = hasLargeZone ? outside - 1 : 1;
  const outWeight = hasLargeZone ? size : 1;
  return {
    total: size * inWeight + outside * outWeight,
    byMember: new Map(members.map(({ number, zone }) => [number, zone === largest ? inWeight : outWeight])),
    isHalfEnough: hasLargeZone,
  };
}
