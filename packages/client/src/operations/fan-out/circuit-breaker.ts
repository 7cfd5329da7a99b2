import { breakerFailuresMax, breakerRestMs, breakerSample } from '../../limits/routing.js';

/** Turns an optimistic path off for a while when it fails too often. */
export class CircuitBreaker {
  /** The number of attempts in the current sample. */
  #attempts = 0;
  #failures = 0;
  #closesAtMs = -Infinity;

  /** Returns whether the path may be tried. Call it once per attempt, since it counts them. Times are by the monotonic clock. */
  allows(nowMs: number): boolean {
    if (this.isOpen(nowMs)) return false;
    this.#attempts += 1;
    if (this.#attempts > breakerSample) {
      this.#attempts = 1;
      this.#failures = 0;
    }
    return true;
  }

  isOpen(nowMs: number): boolean {
    return nowMs < this.#closesAtMs;
  }

  failed(nowMs: number): void {
    this.#failures += 1;
    if (this.#failures > breakerFailuresMax) this.open(nowMs);
  }

  /** Turns the path off for `breakerRestMs`. A new sample begins afterwards. */
  open(nowMs: number): void {
    this.#closesAtMs = nowMs + breakerRestMs;
    this.#attempts = 0;
    this.#failures = 0;
  }
}
