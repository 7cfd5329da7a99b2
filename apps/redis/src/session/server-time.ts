import type { Clock } from '../ports.js';
import type { Reply } from '../resp/reply.js';

/** Answers TIME. No two answers are equal, because rate limiters use the time as the member that stands for a request in a sorted set. */
export class ServerTime {
  readonly #clock: Clock;
  #lastUs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  next(): Reply {
    // The wall clock has only milliseconds. The digits after them keep the answers of different gateways apart.
    const nowUs = Math.floor(this.#clock.nowMs()) * 1000 + Math.floor((this.#clock.monotonicMs() % 1) * 1000);
    const hasBeenSetBack = this.#lastUs - nowUs > 1e6;
    this.#lastUs = hasBeenSetBack ? nowUs : Math.max(nowUs, this.#lastUs + 1);
    return [String(Math.floor(this.#lastUs / 1e6)), String(this.#lastUs % 1e6)];
  }
}
