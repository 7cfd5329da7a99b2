/**
 * A member whose clock is not vouched for goes by the times that it was told (rule 38). Where no clock is, that time stands still, and
 * records would live on for as long. Such a read fails instead.
 */
import { KvError } from '@kv/errors';
import { physicalMs } from '@kv/hlc';
import { isExpired, type RecordHead } from '@kv/storage';

import { staleTimeMsMax } from '../../limits.js';
import { type Context, serverTime } from '../context.js';

/** Whether one of these records, which a read that began so long ago found alive, had expired before by this member's wall clock. */
export function isOutlived(context: Context, records: readonly RecordHead[], elapsedMs: number): boolean {
  const beganAtMs = physicalMs(serverTime(context)) - elapsedMs;
  return records.some((record) => isExpired(record, beganAtMs - staleTimeMsMax));
}

export function staleTimeError(): KvError {
  return new KvError('clock-drift', "the nodes' clocks disagree on whether a record has expired");
}
