/**
 * A member that doubts its clock goes by an earlier time:
 * the time before a jump (rule *Clocks*), or the times that others told it (rule *Clock lead*).
 * If all members do so, as after a sleep of their machine, records would not expire. But the clock may also be wrong, so a read of a record
 * that has expired only by that clock fails.
 */
import { KvError } from '@kv/errors';
import { physicalMs } from '@kv/hlc';
import { isExpired, type RecordHead } from '@kv/storage';

import { staleTimeMsMax } from '../../limits.js';
import { serverTime } from '../../replica/times.js';
import type { Context } from '../context.js';

/**
 * Returns whether one of the records that a read found alive had expired, by this member's wall clock, before the read began
 * `elapsedMs` ago.
 */
export function isOutlived(context: Context, records: readonly RecordHead[], elapsedMs: number): boolean {
  const beganAtMs = wallClockMs(context) - elapsedMs;
  return records.some((record) => isExpired(record, beganAtMs - staleTimeMsMax));
}

/** Returns this member's time in Unix milliseconds, including a jump forward that it does not trust yet. */
export function wallClockMs(context: Context): number {
  return physicalMs(serverTime(context)) + (context.jumpedAheadMs?.() ?? 0);
}

export function staleTimeError(): KvError {
  return new KvError(
    'clock-drift',
    "the nodes' clocks disagree on whether a record has expired, or a clock has just jumped",
  );
}
