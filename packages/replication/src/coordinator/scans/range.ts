import { KvError, toKvError } from '@kv/errors';

import {
  rangePageRecordsFirst,
  rangePageRecordsMax,
  rangeSkipMsMax,
  scanPageBytesMax,
} from '../../limits.js';
import type { KeyBounds, RangeOperation } from '../../messages/replica.js';
import type { CheckedRange } from '../check-request.js';
import type { Context } from '../context.js';
import type { CallOptions } from '../requests.js';
import type { MergedPage, PageRequest } from './page-request.js';
import { fetchPage } from './page.js';

/**
 * The next live records of a range, and the bounds of what follows them. There may be no record although more follow.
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
  const { clock } = context;
  const beganAtMs = clock.monotonicMs();
  const endsAtMs = beganAtMs + (options.timeoutMs ?? Infinity);
  const { level, reverse: isReverse, isFew = false, omitValues = false, waitsForSort } = range;
  let { from, before }: Pick<KeyBounds, 'from' | 'before'> = range;
  let limit = Math.min(Math.max(range.limit, rangePageRecordsFirst), rangePageRecordsMax);
  for (;;) {
    const bounds = { from, before, reverse: isReverse, limit, bytesMax: scanPageBytesMax, isFew, omitValues };
    const { records, next } = await sortedPage(
      context,
      { level, waitsForSort, wanted: Math.max(range.limit, limit), ...bounds },
      options,
      endsAtMs,
    );
    const last = records.length > range.limit ? records[range.limit - 1]!.key : next;
    if (last !== undefined) {
      if (isReverse) before = last;
      else from = keyBehind(last);
    }
    if (records.length > 0 || last === undefined || clock.monotonicMs() - beganAtMs > rangeSkipMsMax) {
      const rest = last === undefined ? undefined : { from, before, reverse: isReverse };
      return { records: records.slice(0, range.limit), rest };
    }
    limit = Math.min(4 * limit, rangePageRecordsMax);
  }
}

/**
 * Returns how many values to ask of an owner with this share of the partitions, if that is below the limit.
 * Hashing spreads the keys by chance, and an owner that shows too few cuts the page short. So it is asked for
 * four standard deviations above its mean. Tombstones do not count, or they would cost further pages.
 */
function valuesMaxOf(limit: number, share: number): number | undefined {
  const mean = limit * share;
  const values = Math.max(rangePageRecordsFirst, Math.ceil(mean + 4 * Math.sqrt(mean)));
  return values < limit ? values : undefined;
}

interface PageTerms
  extends Omit<RangeOperation, 'at' | 'deadlineMs'>, Pick<CheckedRange, 'level' | 'waitsForSort'> {
  /** How many values the merged page should have. That may be more than the `limit` of one owner's page. */
  readonly wanted: number;
}

/** Fetches a page, and asks again for as long as owners answer that they are sorting their keys. */
async function sortedPage(
  context: Context,
  { level, waitsForSort, wanted, ...bounds }: PageTerms,
  options: CallOptions,
  endsAtMs: number,
): Promise<MergedPage> {
  const { clock, ownership } = context;
  const { reverse: isReverse, omitValues = false } = bounds;
  const request = {
    what: 'a range of keys',
    owners: ownership.members,
    ownership,
    isReverse,
    level,
    omitValues,
  };
  const leftMs = (): number => endsAtMs - clock.monotonicMs();
  for (;;) {
    let sorting = 0;
    const ask: PageRequest['ask'] = async (replica, call, member) => {
      const valuesMax = valuesMaxOf(wanted, ownership.shareOf(member));
      const reply = await replica.readRange({ ...bounds, ...call, valuesMax, signal: options.signal });
      if (reply.kind === 'refused' && reply.isSorting === true) sorting += 1;
      return reply;
    };
    try {
      return await fetchPage(context, { ...request, ask }, { ...options, timeoutMs: leftMs() });
    } catch (cause) {
      if (sorting === 0 || options.signal?.aborted === true) throw cause;
      if (waitsForSort !== false && leftMs() > context.options.softTimeoutMs) continue;
      const { required, received } = toKvError(cause);
      throw new KvError('timeout', stillSorting, { required, received, cause });
    }
  }
}

const stillSorting =
  'the keys are being sorted for the first listing, which takes about two seconds for each million keys; try again, or allow more time';

/** Returns the smallest key that is greater than this one. */
function keyBehind(key: Uint8Array): Uint8Array {
  const behind = new Uint8Array(key.length + 1);
  behind.set(key);
  return behind;
}
