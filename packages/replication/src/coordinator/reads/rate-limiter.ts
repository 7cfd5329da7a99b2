import type { Clock } from '../../ports.js';

/** The bucket is refilled in steps, so that work which is allowed at the same moment can share messages. */
const refillMs = 200;

/** A token bucket that starts empty, and holds at most one second's worth of tokens. */
export class RateLimiter {
  readonly #perSecond: number;
  readonly #clock: Clock;
  #left = 0;
  #atMs: number;

  constructor(perSecond: number, { clock }: { readonly clock: Clock }) {
    this.#perSecond = perSecond;
    this.#clock = clock;
    this.#atMs = clock.monotonicMs();
  }

  /** Takes up to `count` tokens, and returns how many it got. */
  take(count: number): number {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#atMs >= refillMs) {
      const gained = ((nowMs - this.#atMs) * this.#perSecond) / 1000;
      this.#left = Math.min(this.#perSecond, this.#left + gained);
      this.#atMs = nowMs;
    }
    const taken = Math.min(count, Math.floor(this.#left));
    this.#left -= taken;
    return taken;
  }
}
