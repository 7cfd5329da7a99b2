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
    if (slot !== undefined)
      slot.mayStandIn = this.isOrdered || lane.runningElsewhere + lane.group.busySlots <= limit;
  }

  mayStart(): boolean | Promise<boolean> {
    return this.#previous ?? true;
  }

  freeSlot(): void {
    if (this.isOrdered) {
      this.#ending = Promise.withResolvers();
      const ending = Promise.all([this.mayStart(), this.#ending.promise]).then((areGone) => {
        if (this.#lane.ending === ending) this.#lane.ending = undefined;
        return areGone.every(Boolean);
      });
      this.#lane.ending = ending;
    }
    this.#change();
  }

  leave(outcome: Outcome): void {
    this.#ending?.resolve(outcome === 'gone');
    this.#lane.leave(this.job.key, outcome);
    this.#change();
  }

  #change(): void {
    const { slot } = this;
    this.slot = undefined;
    this.#onChange(slot);
  }
}
