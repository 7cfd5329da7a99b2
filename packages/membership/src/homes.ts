/**
 * Chooses the home of each replica set: the owner that keeps the queues of updates for all its keys (rule *Ballots*).
 *
 * Every member computes the homes from the view. A release that computed other homes would give keys a second queue during an upgrade,
 * so a change of the result needs a gate (rule *Compatibility*).
 */
import { sharedLists } from '@kv/ring/shared-lists';

import { type Layout, ownerLists } from './layout.js';
import type { ViewMember } from './view.js';

/** The part of a view that decides the homes. */
interface HomesView {
  readonly members: readonly Pick<ViewMember, 'number' | 'weight'>[];
  readonly layout: Pick<Layout, 'copies' | 'owners'>;
  readonly next?: Pick<Layout, 'copies' | 'owners'> | undefined;
}

/**
 * Returns the owners of each partition, beginning with their home. In a joint view the added owners follow the old ones.
 * Equal lists share one object.
 */
export function homeOrders({ members, layout, next = layout }: HomesView): readonly (readonly number[])[] {
  const lists = sharedLists(ownerLists(layout).map(ascending));
  const sets = new Map(lists.map((owners) => [owners, { owners, partitions: 0 }]));
  for (const owners of lists) sets.get(owners)!.partitions += 1;

  const homes = new Map(members.map(({ number, weight }) => [number, new Home(weight)]));
  spread([...sets.values()], homes);

  const orders = new Map<readonly number[], readonly number[]>();
  for (const [member, home] of homes) {
    for (const { owners } of home.sets) {
      const place = owners.indexOf(member);
      orders.set(owners, [...owners.slice(place), ...owners.slice(0, place)]);
    }
  }
  return sharedLists(
    lists.map((old, partition) => {
      const added = ownerLists(next)[partition]!.filter((member) => !old.includes(member));
      // During a recovery a partition may have no old owner, and so no home.
      return [...(orders.get(old) ?? old), ...ascending(added)];
    }),
  );
}

function ascending(members: readonly number[]): number[] {
  return members.toSorted((a, b) => a - b);
}

interface ReplicaSet {
  readonly owners: readonly number[];
  readonly partitions: number;
}

/** A member, with the replica sets whose home it is. */
class Home {
  readonly sets = new Set<ReplicaSet>();
  readonly #weight: number;
  #partitions = 0;

  constructor(weight: number) {
    this.#weight = weight;
  }

  /** Returns the partitions for each unit of weight that this member would have with so many more. */
  loadWith(partitions: number): number {
    return (this.#partitions + partitions) / this.#weight;
  }

  add(set: ReplicaSet): void {
    this.sets.add(set);
    this.#partitions += set.partitions;
  }

  remove(set: ReplicaSet): void {
    this.sets.delete(set);
    this.#partitions -= set.partitions;
  }
}

/**
 * Gives each set, the largest first, to the owner that it burdens least. Then members pass sets on for as long as that lowers a load.
 * This ends, because every member that a chain touches stays below the load that the chain has lowered.
 */
function spread(sets: readonly ReplicaSet[], homes: ReadonlyMap<number, Home>): void {
  const candidatesOf = ({ owners }: ReplicaSet): Home[] => owners.flatMap((owner) => homes.get(owner) ?? []);
  for (const set of sets.toSorted((a, b) => b.partitions - a.partitions)) {
    const [best] = candidatesOf(set).sort((a, b) => a.loadWith(set.partitions) - b.loadWith(set.partitions));
    best?.add(set);
  }

  /** Brings the member below the bound by passing one set to another owner, which may pass one on in turn. */
  const relieve = (home: Home, bound: number, visited: Set<Home>): boolean => {
    if (home.loadWith(0) < bound) return true;
    if (visited.has(home)) return false;
    const sufficient = [...home.sets].filter(({ partitions }) => home.loadWith(-partitions) < bound);
    if (sufficient.length > 0) visited.add(home);
    for (const set of sufficient) {
      home.remove(set);
      for (const next of candidatesOf(set)) {
        next.add(set);
        if (relieve(next, bound, visited)) return true;
        next.remove(set);
      }
      home.add(set);
    }
    return false;
  };

  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const home of homes.values()) if (relieve(home, home.loadWith(0), new Set())) hasMoved = true;
  }
}
