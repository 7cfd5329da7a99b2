import { type Assignment, claim, claimInOrder, type RingMember } from '@kv/ring';
import { sharedLists } from '@kv/ring/shared-lists';

/** Who owns which partitions, and who decides what follows. */
export interface Layout {
  /** As it was asked for. */
  readonly replicationFactor: number;
  /** N: the same, or as many as there are members if these are fewer. */
  readonly copies: number;
  /** Member numbers, `copies` for each partition, in order of preference; 0 = nobody. */
  readonly owners: readonly number[];
  /** Among whom they are shared. */
  readonly members: readonly number[];
  readonly voters: readonly number[];
}

/** More would slow a decision down, and hardly make it more available. */
const votersMax = 5;

/** The same on every member that is told the same list. All of them vote: they are each other's witnesses from the start. */
export function firstLayout(
  ids: readonly string[],
  { partitions, replicationFactor }: { readonly partitions: number; readonly replicationFactor: number },
): Layout {
  const copies = Math.min(replicationFactor, ids.length);
  const members = ids.map((id, index) => ({ id, number: index + 1 }));
  const { owners } = claimInOrder(members, { partitions, replicationFactor: copies });
  const numbers = members.map(({ number }) => number);
  return { replicationFactor, copies, owners: [...owners], members: numbers, voters: numbers };
}

/** Even, and with as few moves as that allows. */
export function nextLayout(
  before: Layout,
  members: readonly RingMember[],
  replicationFactor: number,
): Layout {
  const copies = Math.min(replicationFactor, members.length);
  const previous: Assignment = {
    partitions: partitionsOf(before),
    replicationFactor: before.copies,
    owners: Uint16Array.from(before.owners),
  };
  const { owners } = claim(previous, {
    partitions: previous.partitions,
    replicationFactor: copies,
    members: members.map((member) => (member.zone === '' ? { ...member, zone: undefined } : member)),
  });
  const numbers = members.map(({ number }) => number);
  return { replicationFactor, copies, owners: [...owners], members: numbers, voters: votersAmong(members) };
}

/** The oldest member of each zone, then the second oldest: one zone that fails should not take a majority. */
export function votersAmong(members: readonly RingMember[]): number[] {
  const rankOf = ({ zone = '', number }: RingMember): number =>
    zone === '' ? 0 : members.filter((other) => other.zone === zone && other.number < number).length;
  return members
    .toSorted((a, b) => rankOf(a) - rankOf(b) || a.number - b.number)
    .slice(0, votersMax)
    .map(({ number }) => number);
}

export function partitionsOf({ owners, copies }: Layout): number {
  return owners.length / copies;
}

const listsOf = new WeakMap<Layout, readonly (readonly number[])[]>();

/** Preference lists; index = partition. Equal lists are one object. */
export function ownerLists(layout: Layout): readonly (readonly number[])[] {
  const { owners, copies } = layout;
  const rowOf = (partition: number): number[] =>
    owners.slice(partition * copies, (partition + 1) * copies).filter((member) => member !== 0);
  const lists =
    listsOf.get(layout) ??
    sharedLists(Array.from({ length: partitionsOf(layout) }, (_, partition) => rowOf(partition)));
  listsOf.set(layout, lists);
  return lists;
}

/** How many partitions a member owns. */
export function shareOf({ owners }: Layout, member: number): number {
  return owners.reduce((share, owner) => (owner === member ? share + 1 : share), 0);
}

/** How many more of these members may fail before the voters, or the owners of some partition, have no majority; negative: too many have. */
export function failuresTolerated(layout: Layout, isUp: (member: number) => boolean): number {
  let least = Infinity;
  for (const set of new Set([layout.voters, ...ownerLists(layout)])) {
    least = Math.min(least, set.filter(isUp).length - majorityOf(set));
  }
  return least;
}

export function hasQuorums(layout: Layout, isUp: (member: number) => boolean): boolean {
  return failuresTolerated(layout, isUp) >= 0;
}

export function majorityOf(members: { readonly length: number }): number {
  return (members.length >>> 1) + 1;
}
