import { markOverdueMs } from '../../limits.js';
import type { Clock } from '../../ports.js';

/**
 * Tells which entries of a mirror have expired, which its watch reports only seconds later.
 *
 * The time is that of the nodes: the last mark's, plus what the monotonic clock has measured since. It stands still while the mirror is
 * stale or a mark is overdue, because the mirror may then miss that an entry was renewed.
 */
export class MirrorExpiry {
  readonly #clock: Clock;
  #markMs = 0;
  /** When the last mark arrived, by the monotonic clock. It is undefined while the mirror is stale. */
  #markArrivedAtMs: number | undefined;
  /** The time has been this far already. A slow mark must not set it back, or expired entries would return. */
  #reachedMs = 0;
  /** The number of entries for each expiry date. */
  readonly #counts = new Map<number, number>();
  /** `#expired` entries expire at or before `#countedUntilMs`. */
  #expired = 0;
  #countedUntilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  hasPassed(expiresAtMs: number | undefined): boolean {
    return expiresAtMs !== undefined && expiresAtMs <= this.#nowMs();
  }

  countExpired(): number {
    this.#countUntil(this.#nowMs());
    return this.#expired;
  }

  /** Notes that the mirror has gained or lost an entry with this expiry. */
  count(expiresAtMs: number | undefined, change: 1 | -1): void {
    if (expiresAtMs === undefined) return;
    const count = (this.#counts.get(expiresAtMs) ?? 0) + change;
    if (count === 0) this.#counts.delete(expiresAtMs);
    else this.#counts.set(expiresAtMs, count);
    if (expiresAtMs <= this.#countedUntilMs) this.#expired += change;
  }

  mark(atMs: number): void {
    // If marks go backwards, an earlier node's clock was ahead, and the entries that it has hidden must return.
    this.#reachedMs = atMs < this.#markMs ? atMs : this.#nowMs();
    this.#markMs = atMs;
    this.#markArrivedAtMs = this.#clock.monotonicMs();
    this.#countUntil(this.#nowMs());
  }

  /** Stops the time until the next mark. */
  pause(): void {
    this.#reachedMs = this.#nowMs();
    this.#markArrivedAtMs = undefined;
  }

  clear(): void {
    this.#counts.clear();
    this.#expired = 0;
  }

  #nowMs(): number {
    if (this.#markArrivedAtMs === undefined) return this.#reachedMs;
    const sinceMarkMs = Math.floor(this.#clock.monotonicMs() - this.#markArrivedAtMs);
    return Math.max(this.#reachedMs, this.#markMs + Math.min(sinceMarkMs, markOverdueMs));
  }

  /** Goes through the milliseconds since the last count, or through the dates if those are fewer. */
  #countUntil(nowMs: number): void {
    const passedMs = nowMs - this.#countedUntilMs;
    if (passedMs >= 0 && passedMs < this.#counts.size) {
      for (let dateMs = this.#countedUntilMs + 1; dateMs <= nowMs; dateMs += 1)
        this.#expired += this.#counts.get(dateMs) ?? 0;
    } else {
      this.#expired = 0;
      for (const [dateMs, count] of this.#counts) if (dateMs <= nowMs) this.#expired += count;
    }
    this.#countedUntilMs = nowMs;
  }
}
