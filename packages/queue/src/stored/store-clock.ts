import { physicalMs, type Version } from '@kv/hlc';

import type { Ports } from '../ports.js';

/** The time by which jobs are due and leases end. */
export interface StoreClock {
  nowMs(): number;
  /** Returns a promise if the store must be asked before `nowMs` can be trusted. */
  sync(): Promise<void> | undefined;
  /** Learns from a conditional write or a commit that this process sent at the monotonic time `sentMs`. Returns the time of that write. */
  learn(version: Version | undefined, sentMs: number): number;
  /** Learns that the store has reached this version. That is all that a plain write tells, because its version may be a second old. */
  observe(version: Version | undefined): void;
  /** Learns that the store has reached this time. */
  reach(ms: number): void;
}

/** An embedded store lives by the clock of this process. */
export function localClock(clock: Ports['clock']): StoreClock {
  const nowMs = (): number => clock.nowMs();
  return { nowMs, sync: () => undefined, learn: nowMs, observe: () => undefined, reach: () => undefined };
}

const trustedForMs = 60_000;

/** If the wall clock moves this far against the monotonic one, the machine may have been suspended. */
const suspendMs = 1_000;

/** Follows a cluster's time with the monotonic clock, and corrects it by the versions of writes. */
export class ClusterClock implements StoreClock {
  readonly #clock: Ports['clock'];
  readonly #probe: () => Promise<Version | undefined>;
  /** The cluster's time minus the monotonic time. */
  #offsetMs: number;
  #learnedAtMs = -Infinity;
  /** The wall time minus the monotonic time, at `#learnedAtMs`. */
  #wallOffsetMs = 0;
  #probing: Promise<void> | undefined;

  /** @param probe Makes a commit that changes nothing, and returns its version. */
  constructor(clock: Ports['clock'], probe: () => Promise<Version | undefined>) {
    this.#clock = clock;
    this.#probe = probe;
    this.#offsetMs = clock.nowMs() - clock.monotonicMs();
  }

  nowMs(): number {
    return this.#clock.monotonicMs() + this.#offsetMs;
  }

  sync(): Promise<void> | undefined {
    const atMs = this.#clock.monotonicMs();
    const hasJumped = Math.abs(this.#clock.nowMs() - atMs - this.#wallOffsetMs) > suspendMs;
    if (!hasJumped && atMs - this.#learnedAtMs < trustedForMs) return undefined;
    return (this.#probing ??= this.#probe()
      .then((version) => void this.learn(version, atMs))
      .finally(() => (this.#probing = undefined)));
  }

  learn(version: Version | undefined, sentMs: number): number {
    const writtenMs = physicalMs(version!.timestamp);
    // The version was issued between `sentMs` and now, which bounds the offset from both sides.
    this.reach(writtenMs);
    this.#offsetMs = Math.min(this.#offsetMs, writtenMs + 1 - sentMs);
    this.#learnedAtMs = this.#clock.monotonicMs();
    this.#wallOffsetMs = this.#clock.nowMs() - this.#learnedAtMs;
    return writtenMs;
  }

  observe(version: Version | undefined): void {
    this.reach(physicalMs(version!.timestamp));
  }

  reach(ms: number): void {
    this.#offsetMs = Math.max(this.#offsetMs, ms - this.#clock.monotonicMs());
  }
}
