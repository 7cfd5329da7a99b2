import { rangePageRecordsFirst, rangePageRecordsMax, scanPageBytesMax } from '../../limits.js';
import type { KeyBounds } from '../../messages/replica.js';
import type { CheckedRange } from '../check-request.js';
import type { Context } from '../context.js';
import type { CallOptions } from '../requests.js';
import type { MergedPage } from './page-request.js';
import { fetchPage } from './page.js';

/**
 * The next live records of a range, and the bounds of what follows them. There is at least one record, unless the range has
 * none left.
 */
export interface RangeSlice {
  readonly records: MergedPage['records'];
  /** The rest is undefined at the end of the range. */
  readonly rest: KeyBounds | undefined;
}

/**
 * Reads the next records of all partitions in key order. Each owner merges its partitions, and this function merges the
 * owners' pages. Pages without a live record are skipped in growing steps.
 */
export async function readRange(
  context: Context,
  range: CheckedRange,
  options: CallOptions,
): Promise<RangeSlice> {
  const { clock, ownership } = context;
  const endsAtMs = clock.monotonicMs() + (options.timeoutMs ?? Infinity);
  const { level, reverse: isReverse, isFew = false, omitValues = false } = range;
  let { from, before }: Pick<KeyBounds, 'from' | 'before'> = range;
  let limit = Math.min(Math.max(range.limit, rangePageRecordsFirst), rangePageRecordsMax);
  for (;;) {
    const bounds = { from, before, reverse: isReverse, limit, bytesMax: scanPageBytesMax, isFew, omitValues };
    const { records, next } = await fetchPage(
      context,
      {
        ...{ what: 'a range of keys', owners: ownership.members, ownership, isReverse, level, omitValues },
        ask: (replica, call) => replica.readRange({ ...bounds, ...call }),
      },
      { ...options, timeoutMs: endsAtMs - clock.monotonicMs() },
    );
    const last = records.length > range.limit ? records[range.limit - 1]!.key : next;
    if (last !== undefined) {
      if (isReverse) before = last;
      else from = keyBehind(last);
    }
    if (records.length > 0 || last === undefined) {
      const rest = last === undefined ? undefined : { from, before, reverse: isReverse };
      return { records: records.slice(0, range.limit), rest };
    }
    limit = Math.min(4 * limit, rangePageRecordsMax);
  }
}

/** Returns the smallest key that is greater than this one. */
function keyBehind(key: Uint8Array): Uint8Array {
  const behind = new Uint8Array(key.length + 1);
  behind.set(key);
  return behind;
}
