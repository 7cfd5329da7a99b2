import { homeOrders, ownerLists, type View } from '@kv/membership';
import type { JointOwners, Placement } from '@kv/replication';

/** Tells which members own each partition in one view. */
export interface FixedPlacement extends Placement {
  /** The preference list of each partition. During a change these are the old lists. */
  readonly lists: readonly (readonly number[])[];
  homeOrder(partition: number): readonly number[];
  /** Whether this member is an owner of the partition, old or new. */
  owns(partition: number): boolean;
}

interface Row {
  readonly owners: readonly number[];
  readonly joint: JointOwners | undefined;
}

export function placementOf(view: View, self: number): FixedPlacement {
  const { epoch, layout, next = layout } = view;
  const lists = ownerLists(layout);
  const nextLists = ownerLists(next);
  // Partitions with the same owners share one row. Every operation looks one up, and few rows stay in the CPU's cache.
  const shared = new Map<string, Row>();
  const rows = lists.map((old, partition) => {
    const name = `${old.join()}>${nextLists[partition]!.join()}`;
    const row = shared.get(name) ?? rowOf(old, nextLists[partition]!);
    shared.set(name, row);
    return row;
  });
  const owned = Uint8Array.from(rows, ({ owners }) => (owners.includes(self) ? 1 : 0));
  // Most placements are made only to ask what a member owns, so the homes are computed on demand.
  let orders: readonly (readonly number[])[] | undefined;
  return {
    self,
    epoch,
    lists,
    owners: (partition) => rows[partition]?.owners ?? [],
    homeOrder: (partition) => (orders ??= homeOrders(view))[partition] ?? [],
    joint: (partition) => rows[partition]?.joint,
    owns: (partition) => owned[partition] === 1,
  };
}

function rowOf(old: readonly number[], next: readonly number[]): Row {
  const added = next.filter((member) => !old.includes(member));
  const isSame = added.length === 0 && next.length === old.length;
  return isSame ? { owners: old, joint: undefined } : { owners: [...old, ...added], joint: { old, next } };
}
