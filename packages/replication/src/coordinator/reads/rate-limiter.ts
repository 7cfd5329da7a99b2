import type { Clock } from '../../ports.js';

/** Not continuously: what is allowed together shares its messages. */
const refillMs = 200;

/** So many a second, and what was not used in the second before; nothing to begin with. */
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

  /** @returns how many of them are allowed */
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
