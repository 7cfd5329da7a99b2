import type { Layout } from './layout.js';

/**
 * The members of a cluster and what they own. A change goes from a stable view to a _joint_ one, which has the next layout beside
 * the present one, and from there to a stable one again: forward, or back. Plain data, as it is stored and sent.
 */
export interface View {
  /** 1 for the view that a cluster is created with. */
  readonly epoch: number;
  /** Those of no layout wait for their turn. */
  readonly members: readonly ViewMember[];
  /** For whoever joins next: numbers are part of versions, and are never given twice. */
  readonly nextNumber: number;
  readonly layout: Layout;
  /** Of a joint view. */
  readonly next?: Layout | undefined;
  /** Of a change that waits until members have dropped the partitions that it gives back to them. */
  readonly planned?: Layout | undefined;
  /** An operator gave up a majority: `layout` has holes, and there is no way back to it. */
  readonly isRecovery: boolean;
}

export interface ViewMember {
  readonly id: string;
  readonly number: number;
  /** host:port; empty for a first member that nobody has had to reach. */
  readonly address: string;
  /** How often the address has changed. */
  readonly moves: number;
  /** Empty = a zone of its own. */
  readonly zone: string;
  readonly weight: number;
  /** Number of the member that leaves when this one gets its partitions; 0 = none. */
  readonly replaces: number;
  /** The last epoch that began without waiting for its merge; 0 = none. It abstains until it has made up for that (rule 20). */
  readonly behindSince: number;
}

/** `waiting`: it owns nothing, and no change under way gives it anything. */
export type MemberRole = 'active' | 'joining' | 'leaving' | 'waiting';

export function roleOf({ layout, next = layout }: View, member: number): MemberRole {
  const stays = next.members.includes(member);
  if (layout.members.includes(member)) return stays ? 'active' : 'leaving';
  return stays ? 'joining' : 'waiting';
}

/** Partitions are moving, or will as soon as they can. */
export function isChanging({ next, planned }: View): boolean {
  return next !== undefined || planned !== undefined;
}

export function memberNumbered({ members }: View, number: number): ViewMember | undefined {
  return members.find((member) => member.number === number);
}

export function memberNamed({ members }: View, id: string): ViewMember | undefined {
  return members.find((member) => member.id === id);
}

/** Beside a single owner a second member counts for nothing until a third is there: else either of the two could stop both. */
export function awaitsThird({ layout }: View): boolean {
  return layout.members.length === 1 && layout.replicationFactor > 2;
}

/**
 * That second member copies everything meanwhile. The third does not: such a copy is suspect when the change begins, and two
 * suspects would leave the new owners without a quorum.
 */
export function isStandby(view: View, member: number): boolean {
  const waiting = view.members.find(({ number }) => roleOf(view, number) === 'waiting');
  return awaitsThird(view) && waiting?.number === member;
}
