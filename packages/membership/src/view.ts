import type { Layout } from './layout.js';

/**
 * The members of a cluster and what they own. A change goes from a stable view to a _joint_ one, which has the next layout beside
 * the present one, and from there to a stable one again: forward, or back. Plain data, as it is stored and sent.
 */
export interface View {
  /** The epoch is 1 when the cluster is created, and grows with each new view. */
  readonly epoch: number;
  /** All members. A member that is in neither layout is waiting for partitions. */
  readonly members: readonly ViewMember[];
  /** The number of the next member to join. Numbers are part of versions, so they are never reused. */
  readonly nextNumber: number;
  readonly layout: Layout;
  /** The layout after the change. Only a joint view has it. */
  readonly next?: Layout | undefined;
  /**
   * The layout of a change that waits until members have dropped the partitions that it gives back to them,
   * or until a cache has shrunk.
   */
  readonly planned?: Layout | undefined;
  /**
   * Is true if an operator gave up a lost majority. Then `layout` has holes, and there is no way back to it.
   */
  readonly isRecovery: boolean;
  /** When the last recovery began, by the cluster's clock. Later views keep it for the backups, and no rule depends on it. */
  readonly recoveredAtMs?: number | undefined;
}

export interface ViewMember {
  readonly id: string;
  readonly number: number;
  /** The address as host:port. It is empty for a first member that nobody has had to reach. */
  readonly address: string;
  /** How often the address has changed. */
  readonly moves: number;
  /** An empty name means that the member is a zone of its own. */
  readonly zone: string;
  readonly weight: number;
  /** Number of the member that leaves when this one gets its partitions; 0 = none. */
  readonly replaces: number;
  /**
   * The last epoch that began without waiting for this member's merge, or 0. The member abstains until it has
   * caught up (rule *Transfer*).
   */
  readonly behindSince: number;
}

/** A `waiting` member owns nothing, and no change in progress gives it anything. */
export type MemberRole = 'active' | 'joining' | 'leaving' | 'waiting';

export function roleOf({ layout, next = layout }: View, member: number): MemberRole {
  const stays = next.members.includes(member);
  if (layout.members.includes(member)) return stays ? 'active' : 'leaving';
  return stays ? 'joining' : 'waiting';
}

/** Returns whether partitions are moving, or will move as soon as they can. */
export function isChanging({ next, planned }: View): boolean {
  return next !== undefined || planned !== undefined;
}

export function memberNumbered({ members }: View, number: number): ViewMember | undefined {
  return members.find((member) => member.number === number);
}

export function memberNamed({ members }: View, id: string): ViewMember | undefined {
  return members.find((member) => member.id === id);
}

/**
 * Returns whether a second member must wait for a third before it owns partitions. With two owners, the
 * failure of either would stop both.
 */
export function awaitsThird({ layout }: View): boolean {
  return layout.members.length === 1 && layout.replicationFactor > 2;
}

/**
 * Returns whether this is the second member, which copies everything while it waits for a third. The third
 * does not copy: such a copy is suspect when the change begins, and two suspects would leave the new owners
 * without a quorum.
 */
export function isStandby(view: View, member: number): boolean {
  const waiting = view.members.find(({ number }) => roleOf(view, number) === 'waiting');
  return awaitsThird(view) && waiting?.number === member;
}
