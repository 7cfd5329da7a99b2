import { timestampsPerMs } from './limits.js';

/**
 * Timestamps that a clock issued ahead of its own time. It remembers each one, so that none is issued twice. The largest alone would
 * not do: every timestamp would have to lie above it, and one writer could push all others ahead.
 */
export class IssuedAhead {
  /**
   * Holds, for each millisecond, one mark per counter value. The drift bound limits the number of entries.
   */
  readonly #marks = new Map<number, Uint8Array>();
  #largest = 0;

  /** The first timestamp from `timestamp` on that was not taken. */
  firstFree(timestamp: number): number {
    let free = timestamp;
    while (free <= this.#largest) {
      const counter = free % timestampsPerMs;
      const found = this.#marks.get(msOf(free))?.indexOf(0, counter) ?? counter;
      if (found >= 0) return free - counter + found;
      free += timestampsPerMs - counter;
    }
    return free;
  }

  /** Marks the timestamp, and forgets the milliseconds before `passed`, which the clock will not issue again. */
  take(timestamp: number, { passed }: { readonly passed: number }): void {
    let marks = this.#marks.get(msOf(timestamp));
    if (marks === undefined) {
      for (const ms of this.#marks.keys()) if (ms < msOf(passed)) this.#marks.delete(ms);
      marks = new Uint8Array(timestampsPerMs);
      this.#marks.set(msOf(timestamp), marks);
    }
    marks[timestamp % timestampsPerMs] = 1;
    this.#largest = Math.max(this.#largest, timestamp);
  }
}

function msOf(timestamp: number): number {
  return Math.floor(timestamp / timestampsPerMs);
}
