import type { Clock } from '../ports.js';
import { systemClock } from './system.adapter.js';

/** One moment by both clocks. The monotonic clock stands still while the machine is suspended, and the wall clock may be set back. */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export const longAgo: Moment = { monotonicMs: -Infinity, wallMs: -Infinity };

/** Returns a function that reads Unix milliseconds from this clock, or from the system's if this one has no `nowMs`. */
export function wallClockOf(clock: Clock): () => number {
  return () => clock.nowMs?.() ?? systemClock().nowMs();
}

export function momentOf(clock: Clock): Moment {
  return { monotonicMs: clock.monotonicMs(), wallMs: wallClockOf(clock)() };
}

/** Returns the time since the moment, by whichever clock has advanced more. */
export function elapsedMs(since: Moment, clock: Clock): number {
  const now = momentOf(clock);
  return Math.max(now.monotonicMs - since.monotonicMs, now.wallMs - since.wallMs);
}
