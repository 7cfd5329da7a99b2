import { partitionOfHash } from '@kv/storage';

import type { Placement } from '../ports.js';
import { countOwners } from './consistency-level.js';

/** The partitions of which a page's sender may have lost records. What the page shows of them does not count (rule 14). */
export type Suspects = readonly number[];

/** Says which members own which partitions, for pages that span all partitions. */
export class Ownership {
  /**
   * All members that own a partition. This member comes first, since the local replica needs no network. The higher numbers
   * follow, so that different nodes ask different members first.
   */
  readonly members: readonly number[];
  readonly #placement: Placement;
  readonly #partitions: number;
  /** Caches whether a set of members without suspect partitions covers all partitions. */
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

  /** Returns whether this member's page counts for the key: the member owns its partition, and is not suspect in it. */
  tellsOf(member: number, keyHash: number, suspects: Suspects): boolean {
    const partition = partitionOfHash(keyHash, this.#partitions);
    return this.#placement.owners(partition).includes(member) && !suspects.includes(partition);
  }

  /** Returns whether these members include `required` owners of every partition, not counting suspect ones. */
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
