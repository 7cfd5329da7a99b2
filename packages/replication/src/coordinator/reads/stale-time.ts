/**
 * A member whose clock is not vouched for uses the times that others told it (rule 38). If no member's clock is vouched for, that time
 * stands still, and records would not expire. A read of such a record fails instead.
 */
import { KvError } from '@kv/errors';
import { physicalMs } from '@kv/hlc';
import { isExpired, type RecordHead } from '@kv/storage';

import { staleTimeMsMax } from '../../limits.js';
import { type Context, serverTime } from '../context.js';

/**
 * Returns whether one of the records that a read found alive had expired, by this member's wall clock, before the read began
 * `elapsedMs` ago.
 */
export function isOutlived(context: Context, records: readonly RecordHead[], elapsedMs: number): boolean {
  const beganAtMs = physicalMs(serverTime(context)) - elapsedMs;
  return records.some((record) => isExpired(record, beganAtMs - staleTimeMsMax));
}

export function staleTimeError(): KvError {
  return new KvError('clock-drift', "the nodes' clocks disagree on whether a record has expired");
}
