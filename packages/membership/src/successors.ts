/** The views that may follow a view. Each throws KvError `invalid-argument` with the reason and what to do. */
import { KvError } from '@kv/errors';
import { memberNumberMax } from '@kv/ring';

import { firstLayout, type FirstLayoutOptions, hasFewSets, nextLayout } from './layout.js';
import { awaitsThird, memberNamed, roleOf, type View, type ViewMember } from './view.js';

export type Newcomer = Pick<ViewMember, 'id' | 'address'> &
  Partial<Pick<ViewMember, 'zone' | 'weight' | 'replaces'>>;

/** @param founders the first members, ordered by id */
export function firstView(founders: readonly Newcomer[], options: FirstLayoutOptions): View {
  const members = founders.map((founder, index) => memberOf(founder, index + 1));
  const layout = firstLayout(
    founders.map(({ id }) => id),
    options,
  );
  return { epoch: 1, members, nextNumber: members.length + 1, layout, isRecovery: false };
}

/** Adds a member that owns nothing yet. It is given partitions once it is ready. */
export function withNewcomer(view: View, newcomer: Newcomer): View {
  const { id, address } = newcomer;
  if (memberNamed(view, id) !== undefined) throw refusal(`${id} is a member already: choose another id`);
  const other = view.members.find((member) => member.address === address);
  if (other !== undefined) {
    throw refusal(
      `${address} is the address of ${other.id}: choose another, or start the node as ${other.id} to take its place`,
    );
  }
  const number = view.nextNumber;
  if (number > memberNumberMax)
    throw refusal(`the cluster has used all ${memberNumberMax} member numbers, and never reuses one`);
  return following(view, { members: [...view.members, memberOf(newcomer, number)], nextNumber: number + 1 });
}

/** Returns the waiting members that are ready and can be given partitions now. */
export function entering(view: View, isReady: (member: number) => boolean): readonly ViewMember[] {
  const ready = view.members.filter(({ number }) => roleOf(view, number) === 'waiting' && isReady(number));
  const staysStandby = awaitsThird(view) && ownersWith(view, ready).length === 2;
  return staysStandby ? ready.filter(({ replaces }) => replaces !== 0).slice(0, 1) : ready;
}

/**
 * Returns the joint view in which the newcomers get their share. Without newcomers it reassigns the
 * partitions among the current members.
 */
export function withOwners(
  view: View,
  newcomers: readonly ViewMember[],
  replicationFactor = view.layout.replicationFactor,
): View {
  return following(view, { next: nextLayout(view.layout, ownersWith(view, newcomers), replicationFactor) });
}

export function withFactor(
  view: View,
  replicationFactor: number,
  isReady: (member: number) => boolean,
): View {
  const ready = view.members.filter(({ number }) => roleOf(view, number) === 'waiting' && isReady(number));
  const { length } = ownersWith(view, ready);
  if (length < replicationFactor)
    throw refusal(`${replicationFactor} copies need as many members, there are ${length}: add members first`);
  return withOwners(view, ready, replicationFactor);
}

/**
 * Returns the joint view that moves scattered partitions into few replica sets, or the same view if the sets
 * are already few.
 */
export function rebalanced(view: View): View {
  const { layout } = view;
  if (hasFewSets(layout)) return view;
  const next = nextLayout(layout, ownersWith(view, []), layout.replicationFactor, { isGrouped: true });
  return following(view, { next });
}

/** The same change with as few moves as possible, at the price of more replica sets. */
export function withFewestMoves(joint: View): View {
  const { members, replicationFactor } = joint.next!;
  const owners = joint.members.filter(({ number }) => members.includes(number));
  return { ...joint, next: nextLayout(joint.layout, owners, replicationFactor, { isGrouped: false }) };
}

/**
 * @param lowered a lower replication factor to adopt in the same step, since a member that is gone cannot
 * take part in a separate one
 */
export function without(view: View, ids: readonly string[], lowered?: number): View {
  const { layout } = view;
  const copies = lowered ?? layout.copies;
  if (copies > layout.copies)
    throw refusal(`a removal can only lower the replication factor, which is ${layout.copies}`);
  const leaving = ids.map((id) => knownMember(view, id));
  const staying = ownersWith(view, []).filter((member) => !leaving.includes(member));
  if (staying.length < copies) {
    throw refusal(
      `too few members would be left for the copies of a key, ${staying.length} for ${copies}: replace it, or keep fewer copies with kv node remove --factor N`,
    );
  }
  // Members that own nothing leave at once.
  const members = view.members.filter(
    (member) => !leaving.includes(member) || layout.members.includes(member.number),
  );
  const isSame = staying.length === layout.members.length && copies === layout.copies;
  return following(view, {
    members,
    next: isSame ? undefined : nextLayout(layout, staying, lowered ?? layout.replicationFactor),
  });
}

/**
 * Returns the stable view that ends a change.
 *
 * @param behind the new owners that have not merged
 */
export function finalView(view: View, behind: readonly number[]): View {
  const members = view.members
    .filter(({ number }) => roleOf(view, number) !== 'leaving')
    .map((member) => (behind.includes(member.number) ? { ...member, behindSince: view.epoch + 1 } : member));
  return following(view, { members, layout: view.next!, next: undefined, isRecovery: false });
}

/** Gives a change up. Newcomers wait again. */
export function viewBack(view: View): View {
  return following(view, { next: undefined, planned: undefined });
}

/** Replaces a joint view that cannot begin yet with a stable view that remembers the change. */
export function postponed(joint: View): View {
  return { ...joint, next: undefined, planned: joint.next };
}

/** The joint view of a change that was postponed. */
export function begun(view: View): View {
  return following(view, { next: view.planned, planned: undefined });
}

export function knownMember(view: View, id: string): ViewMember {
  const member = memberNamed(view, id);
  if (member !== undefined) return member;
  throw refusal(`${id} is not a member; the members are ${view.members.map((each) => each.id).join(', ')}`);
}

export function refusal(message: string): KvError {
  return new KvError('invalid-argument', message, { outcome: 'not-applied' });
}

function ownersWith({ members, layout }: View, newcomers: readonly ViewMember[]): readonly ViewMember[] {
  const stays = ({ number }: ViewMember): boolean =>
    layout.members.includes(number) && !newcomers.some(({ replaces }) => replaces === number);
  return [...members.filter(stays), ...newcomers];
}

function memberOf(
  { id, address, zone = '', weight = 1, replaces = 0 }: Newcomer,
  number: number,
): ViewMember {
  return { id, number, address, zone, weight, replaces, behindSince: 0, moves: 0 };
}

function following(view: View, change: Partial<View>): View {
  return { ...view, ...change, epoch: view.epoch + 1 };
}
