import type { Roster } from '../roster.js';

/** One read changes the estimate of the latency by this share of their difference. */
const readWeight = 1 / 8;

/** A slower read has met an outage, which says nothing about the next reads. */
const readMsMax = 250;

/** The times by which workers share lanes. They grow with the latency, or an overloaded store would get ever more work. */
export class Timing {
  /** The store's time is ahead of this worker's estimate by at most this, as the last write of a permit has shown. */
  lagMs = 0;
  readonly #roster: Roster;
  #readMs = 0;
  #writeMs: number | undefined;

  constructor(roster: Roster) {
    this.#roster = roster;
  }

  noteRead(durationMs: number): void {
    this.#readMs += (Math.min(durationMs, readMsMax) - this.#readMs) * readWeight;
  }

  noteWrite(durationMs: number): void {
    this.#writeMs = this.writeMs + (Math.min(durationMs, readMsMax) - this.writeMs) * readWeight;
  }

  /** About how long a conditional write takes. */
  get writeMs(): number {
    return this.#writeMs ?? this.#latencyMs;
  }

  /** An idle worker leaves a lane to the worker before it for this long. */
  get headStartMs(): number {
    return Math.max(20, 4 * this.#latencyMs);
  }

  /** A slot that has been idle for this long is released, so that a busy worker does not hold up a group. */
  get lingerMs(): number {
    return Math.max(50, 8 * this.#latencyMs);
  }

  /** A busy worker leaves a lane to the worker before it for at least this long. */
  get patienceMs(): number {
    return Math.max(250, 16 * this.#latencyMs);
  }

  /** Jobs that were read this long ago are read again. */
  get staleMs(): number {
    return Math.max(1_000, 16 * this.#latencyMs);
  }

  get #latencyMs(): number {
    return Math.max(this.#readMs, Math.min(this.#roster.latencyMs, readMsMax));
  }
}
