/**
 * A durable ceiling is an upper bound, so it may be rounded up, and its counter is free to carry a second fact: how far the ceiling lies
 * ahead of the time that a majority had agreed on. A member that is cut off raises its ceiling by its own clock, and after a restart it must
 * not take that for the cluster's time. One number holds both facts, so no crash can separate them.
 *
 *     counter          the agreed time is
 *     0 to 2,047       the ceiling itself, as in releases before 0.9
 *     2,048 + steps    e^(steps / 64) - 1 milliseconds before the ceiling
 */
import { timestampsPerMs } from './limits.js';
import { counterOf, maxTimestamp, physicalMs, type Timestamp } from './timestamp.js';

const firstStepCounter = timestampsPerMs / 2;
/** With this scale a step is 1.6 % of the distance, and the steps cover the whole range of timestamps. */
const scale = 64;

/** Returns a ceiling in the millisecond of `time` or the next, which is not below `time` and records `agreedMs`. */
export function ceilingOf(time: Timestamp, agreedMs: number): Timestamp {
  const aheadMs = Math.max(0, physicalMs(time) + 1 - agreedMs);
  const ceiling = time - counterOf(time) + firstStepCounter + Math.ceil(Math.log1p(aheadMs) * scale);
  return Math.min(ceiling < time ? ceiling + timestampsPerMs : ceiling, maxTimestamp) as Timestamp;
}

/** Returns the agreed time that a ceiling records, in Unix milliseconds. It is rounded towards the past. */
export function agreedMsOf(ceiling: Timestamp): number {
  const steps = Math.max(0, counterOf(ceiling) - firstStepCounter);
  return Math.max(0, physicalMs(ceiling) - Math.ceil(Math.expm1(steps / scale)));
}
