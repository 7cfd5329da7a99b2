import { breakerFailuresMax, breakerRestMs, breakerSample } from '../limits.js';

/** Turns an optimistic path off for a while when it fails too often. */
export class CircuitBreaker {
  /** Of the sample that is being taken. */
  #attempts = 0;
  #failures = 0;
  #closesAtMs = -Infinity;

  /** Asked once for each attempt, since it counts them. @param nowMs by the monotonic clock, here and below */
  allows(nowMs: number): boolean {
    if (nowMs < this.#closesAtMs) return false;
    this.#attempts += 1;
    if (this.#attempts > breakerSample) {
      this.#attempts = 1;
      this.#failures = 0;
    }
    return true;
  }

  failed(nowMs: number): void {
    this.#failures += 1;
    if (this.#failures > breakerFailuresMax) this.open(nowMs);
  }

  /** It goes on from the beginning after a rest. */
  open(nowMs: number): void {
    this.#closesAtMs = nowMs + breakerRestMs;
    this.#attempts = 0;
    this.#failures = 0;
  }
}
