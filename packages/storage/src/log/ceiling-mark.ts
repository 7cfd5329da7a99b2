import type { Timestamp } from '@kv/hlc';

import { DurabilityWaiters } from './durability-waiters.js';

/** Tracks the clock's ceiling in the log. Each batch carries the largest ceiling that was requested. */
export class CeilingMark {
  readonly #waiters = new DurabilityWaiters();
  #durable: Timestamp;
  #largest: Timestamp;

  constructor(durable: Timestamp) {
    this.#durable = durable;
    this.#largest = durable;
  }

  get durable(): Timestamp {
    return this.#durable;
  }

  /** The largest ceiling that was requested. */
  get largest(): Timestamp {
    return this.#largest;
  }

  /** Is true if a ceiling was requested that is not durable yet. */
  get wanted(): boolean {
    return this.#largest > this.#durable;
  }

  want(ceiling: Timestamp): Promise<void> {
    if (ceiling > this.#largest) this.#largest = ceiling;
    return this.#waiters.wait(ceiling);
  }

  persisted(ceiling: Timestamp): void {
    if (ceiling <= this.#durable) return;
    this.#durable = ceiling;
    this.#waiters.resolveUpTo(ceiling);
  }

  /** Is true if nobody is waiting. */
  get idle(): boolean {
    return this.#waiters.empty;
  }

  rejectAll(error: Error): void {
    this.#waiters.rejectAll(error);
  }
}
