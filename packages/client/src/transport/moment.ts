import { wallClockOf } from '../arguments/lifetime.js';
import type { Clock } from '../ports.js';

/** One moment by both clocks. The monotonic clock stands still while the machine is suspended, and the wall clock may be set back. */
export interface Moment {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export const longAgo: Moment = { monotonicMs: -Infinity, wallMs: -Infinity };

export function momentOf(clock: Clock): Moment {
  return { monotonicMs: clock.monotonicMs(), wallMs: wallClockOf(clock)() };
}

/** Returns the time since the moment, by whichever clock has advanced more. */
export function elapsedMs(since: Moment, clock: Clock): number {
  const now = momentOf(clock);
  return Math.max(now.monotonicMs - since.monotonicMs, now.wallMs - since.wallMs);
}
