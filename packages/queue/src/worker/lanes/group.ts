import type { Rate } from '../../options.js';
import { keyFor, slotPrefix, startsKey } from '../../stored/lanes.js';
import type { LaneContext } from './context.js';
import { RateWindow } from './rate-window.js';
import { Slot } from './slot.js';

/** What a worker knows of one group: its lanes, its slots and its rate. A lane without a group is a group of its own, which has no limit. */
export class Group<Lane extends { readonly dueMs: number; readonly expectedJobs: number }> {
  /** What the names of the group's lanes and slots begin with. */
  readonly prefix: string;
  /** The lanes, the highest priority first. */
  lanes: readonly Lane[] = [];
  /** Whether this worker helps with the group because it has nothing else to do. */
  isJoined = false;
  readonly #context: LaneContext;
  readonly #name: string | undefined;
  #window: RateWindow | undefined;
  #ownSlots: readonly Slot[] = [];
  /** The other workers that hold slots, by the index of the slot. Most groups have none, and there may be very many groups. */
  #holders: Map<number, string> | undefined;

  constructor(context: LaneContext, prefix: string, name: string | undefined) {
    this.#context = context;
    this.prefix = prefix;
    this.#name = name;
  }

  get limit(): number {
    return this.#name === undefined ? Infinity : this.#context.limitOf(this.#name);
  }

  get rate(): Rate | undefined {
    return this.#name === undefined ? undefined : this.#context.rateOf(this.#name);
  }

  get window(): RateWindow {
    return (this.#window ??= new RateWindow(this.#context, keyFor(startsKey, this.#name)));
  }

  /** A pause or a `RateLimitError` of this group lets no job start before this time of the store. */
  get closedUntilMs(): number {
    return this.#name === undefined ? 0 : this.#context.closedUntilMs(this.#name);
  }

  get isHeldByOthers(): boolean {
    return this.#holders !== undefined;
  }

  get busySlots(): number {
    return this.#ownSlots.filter(({ state }) => state === 'busy').length;
  }

  get isUnused(): boolean {
    const isWatched = this.isHeldByOthers || this.#window?.isWatched === true;
    return this.lanes.length === 0 && this.#ownSlots.length === 0 && !isWatched;
  }

  /** Returns the names of the other workers that hold slots. */
  holders(): string[] {
    return [...new Set(this.#holders?.values())];
  }

  /** Takes a change of a slot that the watch has reported. */
  noticeSlot(index: number, holder: string | undefined): void {
    if (holder !== undefined && holder !== this.#context.roster.name)
      (this.#holders ??= new Map()).set(index, holder);
    else if (this.#holders?.delete(index) && this.#holders.size === 0) this.#holders = undefined;
  }

  forgetWatched(): void {
    this.#holders = undefined;
    this.#window?.notice(undefined);
  }

  /** Returns the store's time from which the group's pause, its `RateLimitError` and its rate let the lane have a turn. */
  opensAtMs(lane: Lane, nowMs: number): number {
    const { rate, closedUntilMs } = this;
    return rate
      ? Math.max(closedUntilMs, this.window.opensAtMs(rate, this.#jobsAhead(lane, nowMs)))
      : closedUntilMs;
  }

  /** Returns whether a slot is left for the lane, after the due jobs of higher priorities have got theirs. */
  hasRoomFor(lane: Lane, nowMs: number): boolean {
    const { limit } = this;
    return limit === Infinity || limit - this.#occupied(limit).size > this.#jobsAhead(lane, nowMs);
  }

  /** Returns an idle slot, or one that seems free and must still be held. Returns `undefined` if there is neither. */
  takeSlot(limit: number): Slot | undefined {
    // The same slots always come first, so that those which are not needed stay idle, and are released.
    const idle = this.#ownSlots.findLast(({ state, index }) => state === 'idle' && index < limit);
    if (idle !== undefined) {
      idle.state = 'busy';
      return idle;
    }
    const occupied = this.#occupied(limit);
    const first = this.#context.tables.ports.random.uint32();
    for (let step = 0; step < limit; step += 1) {
      const index = (first + step) % limit;
      if (occupied.has(index)) continue;
      const slot = new Slot(this.#context, `${slotPrefix}${this.prefix}${index}`, index);
      this.#ownSlots = [...this.#ownSlots, slot];
      return slot;
    }
    return undefined;
  }

  dropSlot(slot: Slot): void {
    this.#ownSlots = this.#ownSlots.filter((other) => other !== slot);
  }

  /** Returns about how many due jobs of the group have a higher priority than the lane. */
  #jobsAhead(lane: Lane, nowMs: number): number {
    let jobs = 0;
    for (const higher of this.lanes) {
      if (higher === lane) break;
      if (higher.dueMs <= nowMs) jobs += higher.expectedJobs;
    }
    return jobs;
  }

  /** Returns the indexes below the limit in which no job of this worker can start now. */
  #occupied(limit: number): Set<number> {
    const occupied = new Set(this.#holders?.keys().filter((index) => index < limit));
    for (const { state, index } of this.#ownSlots) {
      if (state === 'idle') occupied.delete(index);
      else if (index < limit) occupied.add(index);
    }
    return occupied;
  }
}
