/**
 * Finds the quorums of a moment (rules *Pause* and *Images*). A cluster may have 65,536 partitions, and a backup makes a cut every
 * ten seconds. So only one partition of each replica set is looked at, and those that some member holds as a suspect.
 */
import type { Placement } from '../ports.js';
import { type ConsistencyLevel, countOwners, replicasRequired } from '../quorum/consistency-level.js';
import { Ownership } from '../quorum/ownership.js';

/** Maps each member that counts to the partitions in which it does not. */
export type SuspectsByMember = ReadonlyMap<number, ReadonlySet<number>>;

interface QuorumsView {
  readonly placement: Placement;
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** An `Ownership` goes through all partitions, so each view makes only one. */
const ownerships = new WeakMap<Placement, Ownership>();

export class ImageQuorums {
  /** All members that own a partition, old or new, beginning with this one. */
  readonly members: readonly number[];
  readonly #representatives: readonly number[];
  readonly #placement: Placement;
  readonly #required: number;

  constructor(level: ConsistencyLevel, { placement, partitions, replicationFactor }: QuorumsView) {
    const ownership = ownerships.get(placement) ?? new Ownership(placement, partitions);
    ownerships.set(placement, ownership);
    this.members = ownership.members;
    this.#representatives = ownership.representatives;
    this.#placement = placement;
    this.#required = replicasRequired(level, replicationFactor);
  }

  /** Returns whether these members are a quorum of every partition, among its old owners and its new ones (rule *Joint quorums*). */
  areAmong(members: SuspectsByMember): boolean {
    return this.#cases(members).every(
      ({ partition, counting }) =>
        countOwners(counting, this.#placement.joint?.(partition)) >= this.#required,
    );
  }

  /** Gives each partition one fixed quorum, and returns it with the members that may be in one. `areAmong` must hold. */
  chooseAmong(members: SuspectsByMember) {
    // A member that is rebuilding comes last, so that it keeps no image unless one is needed.
    const rankOf = (member: number): number => Math.min(members.get(member)?.size ?? 0, 1);
    const ranked = this.members.toSorted((a, b) => rankOf(a) - rankOf(b));
    const quorumAmong = (counting: readonly number[], partition: number): number[] => {
      // Every operation in a joint partition has a quorum of its old owners, so only their images are read.
      const old = this.#placement.joint?.(partition)?.old ?? counting;
      return ranked
        .filter((member) => counting.includes(member) && old.includes(member))
        .slice(0, this.#required);
    };
    const read = this.#cases(members).flatMap(({ partition, counting }) => quorumAmong(counting, partition));
    return {
      members: new Set(read),
      quorumOf: (partition: number) => quorumAmong(this.#counting(partition, members), partition),
    };
  }

  /** Yields the owners that count in each replica set, and then those in each partition that has a suspect. */
  *#cases(members: SuspectsByMember): Generator<{ partition: number; counting: number[] }, void> {
    for (const partition of this.#representatives)
      yield { partition, counting: this.#placement.owners(partition).filter((owner) => members.has(owner)) };
    for (const suspects of members.values())
      for (const partition of suspects) yield { partition, counting: this.#counting(partition, members) };
  }

  #counting(partition: number, members: SuspectsByMember): number[] {
    return this.#placement.owners(partition).filter((owner) => members.get(owner)?.has(partition) === false);
  }
}
