import { ownerTurnOperations } from '../../limits.js';
import type { JointOwners } from '../../ports.js';
import type { ReplicaSet } from './replica-set.js';

/**
 * Chooses which owners a batch asks first when a quorum is enough. The local replica comes first. The other owners take turns, so that they share
 * the work and each is compared now and then. A turn lasts for many operations, because under light load a process that is asked only every other
 * time is always cold. An owner that was late is passed over until it answers in time again, and so is one that probes show to be sick.
 */
export class OwnerOrder {
  readonly #hedgeAfterMs: number;
  readonly #avoided: ReadonlySet<number>;
  readonly #late = new Set<number>();
  #turn = 0;
  /** The number of operations in the current turn. */
  #given = 0;

  constructor({ hedgeAfterMs }: { readonly hedgeAfterMs: number }, avoided: ReadonlySet<number> = new Set()) {
    this.#hedgeAfterMs = hedgeAfterMs;
    this.#avoided = avoided;
  }

  /** Returns the owners in the order in which a batch of `operations` operations asks them. */
  of({ members, hasSelf, joint }: ReplicaSet, self: number, operations: number): readonly number[] {
    const others = hasSelf ? members.filter((member) => member !== self) : members;
    const first = this.#turn % others.length || 0;
    this.#given += operations;
    if (this.#given >= ownerTurnOperations) {
      this.#given = 0;
      this.#turn += 1;
    }
    const order = [...others.slice(first), ...others.slice(0, first)];
    if (this.#late.size > 0 || this.#avoided.size > 0 || joint !== undefined)
      order.sort((a, b) => this.#rankOf(a, joint) - this.#rankOf(b, joint));
    return hasSelf ? [self, ...order] : order;
  }

  /** A lower rank is asked sooner. While owners change, one that stays counts in both quorums (rule 19), and a new one may lack the record. */
  #rankOf(member: number, joint: JointOwners | undefined): number {
    const lateness = this.#avoided.has(member) ? 8 : this.#late.has(member) ? 2 : 0;
    if (joint === undefined) return lateness;
    if (!joint.old.includes(member)) return lateness + 4;
    return lateness + (joint.next.includes(member) ? 0 : 1);
  }

  wasLate(member: number): void {
    this.#late.add(member);
  }

  answered(member: number, { isNone }: { readonly isNone: boolean }, afterMs: number): void {
    if (isNone) this.wasLate(member);
    else if (afterMs < this.#hedgeAfterMs) this.#late.delete(member);
  }
}
