import type { Rate } from '../../options.js';
import type { Candidate } from '../lease.js';
import type { Outcome, Turn } from '../turn.js';
import type { Lane } from './lane.js';
import type { Slot } from './slot.js';

/** The turn of a job in a lane. The next job of an ordered lane may be claimed while this one's end is being stored, and starts only after that. */
export class LaneTurn implements Turn {
  readonly job: Candidate;
  readonly isOrdered: boolean;
  slot: Slot | undefined;
  readonly #lane: Lane;
  readonly #onChange: (freed: Slot | undefined) => void;
  readonly #previous: Promise<boolean> | undefined;
  /** The rate of the group, for as long as the job counts among its claims. */
  #rate: Rate | undefined;
  #startByMs = Infinity;
  #ending: PromiseWithResolvers<boolean> | undefined;

  constructor(
    lane: Lane,
    slot: Slot | undefined,
    limit: number,
    onChange: (freed: Slot | undefined) => void,
  ) {
    this.job = lane.take();
    this.isOrdered = limit === 1;
    this.slot = slot;
    this.#lane = lane;
    this.#onChange = onChange;
    this.#previous = lane.ending;
    this.#rate = lane.group.rate;
    if (this.#rate !== undefined) lane.group.window.claims += 1;
    if (slot !== undefined)
      slot.mayStandIn = this.isOrdered || lane.runningElsewhere + lane.group.busySlots <= limit;
  }

  mayStart(): boolean | Promise<boolean> {
    return this.#rate === undefined ? (this.#previous ?? true) : this.#waitForPermit(this.#rate);
  }

  /** Returns whether the limits of the group let the job start at this time of the store, once `mayStart` has agreed. */
  isOpenAt(nowMs: number): boolean {
    return this.#lane.group.closedUntilMs <= nowMs && nowMs <= this.#startByMs;
  }

  freeSlot(): void {
    if (this.isOrdered) {
      this.#ending = Promise.withResolvers();
      const ending = Promise.all([this.#previous ?? true, this.#ending.promise]).then((areGone) => {
        if (this.#lane.ending === ending) this.#lane.ending = undefined;
        return areGone.every(Boolean);
      });
      this.#lane.ending = ending;
    }
    this.#change();
  }

  leave(outcome: Outcome): void {
    this.#endClaim();
    this.#ending?.resolve(outcome === 'gone');
    this.#lane.leave(this.job.key, outcome);
    this.#change();
  }

  async #waitForPermit(rate: Rate): Promise<boolean> {
    if ((await this.#previous) === false) return false;
    this.#startByMs = await this.#lane.group.window.take(rate, () => this.#endClaim());
    this.#onChange(undefined);
    return this.#startByMs > 0;
  }

  #endClaim(): void {
    if (this.#rate !== undefined) this.#lane.group.window.claims -= 1;
    this.#rate = undefined;
  }

  #change(): void {
    const { slot } = this;
    this.slot = undefined;
    this.#onChange(slot);
  }
}
