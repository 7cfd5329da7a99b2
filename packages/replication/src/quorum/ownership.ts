import { partitionOfHash } from '@kv/storage';

import type { Placement } from '../ports.js';
import { countOwners } from './consistency-level.js';

/** Partitions of a page of which its sender may have lost records: what it shows of them counts for nothing (rule 14). */
export type Suspects = readonly number[];

/** Who owns which partitions, for pages that go over all of them. */
export class Ownership {
  /** This one first, since the local replica costs no network; then those behind it, so that each node asks others at first. */
  readonly members: readonly number[];
  readonly #placement: Placement;
  readonly #partitions: number;
  /** Of sets of members that suspect nothing, whether they cover all partitions. */
  readonly #covering = new Map<string, boolean>();

  constructor(placement: Placement, partitions: number) {
    this.#placement = placement;
    this.#partitions = partitions;
    const members = new Set<number>();
    for (let partition = 0; partition < partitions; partition += 1) {
      for (const member of placement.owners(partition)) members.add(member);
    }
    const { self } = placement;
    const sorted = [...members].sort((a, b) => a - b);
    this.members = [
      ...sorted.filter((member) => member >= self),
      ...sorted.filter((member) => member < self),
    ];
  }

  /** Whether a page of this member tells what is known of the key. */
  tellsOf(member: number, keyHash: number, suspects: Suspects): boolean {
    const partition = partitionOfHash(keyHash, this.#partitions);
    return this.#placement.owners(partition).includes(member) && !suspects.includes(partition);
  }

  /** Whether so many owners of every partition are among these members. */
  isCoveredBy(members: ReadonlyMap<number, Suspects>, required: number): boolean {
    for (const suspects of members.values()) {
      if (suspects.length > 0) return this.#isCovered(members, required);
    }
    const key = `${required}:${[...members.keys()].join()}`;
    let isCovered = this.#covering.get(key);
    if (isCovered === undefined) {
      isCovered = this.#isCovered(members, required);
      this.#covering.set(key, isCovered);
    }
    return isCovered;
  }

  #isCovered(members: ReadonlyMap<number, Suspects>, required: number): boolean {
    for (let partition = 0; partition < this.#partitions; partition += 1) {
      const told = this.#placement
        .owners(partition)
        .filter((owner) => members.get(owner)?.includes(partition) === false);
      if (countOwners(told, this.#placement.joint?.(partition)) < required) return false;
    }
    return true;
  }
}
