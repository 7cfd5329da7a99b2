import { partitionOfHash, type RecordView } from '@kv/storage';

import {
  scanPageBytesMax,
  scanPageRecordsMax,
  sortedScanPagesMax,
  sortedScanRecordsMax,
  sortedScanRecordsMin,
} from '../../limits.js';
import type { KeyBounds } from '../../messages/replica.js';
import { hasLargeValue } from '../../replica/large-values.js';
import type { CheckedScan } from '../check-request.js';
import { type Context, partitionOfKey } from '../context.js';
import type { CallOptions, ScanPage } from '../requests.js';
import type { MergedPage, PageRequest } from './page-request.js';
import { entryOf, fetchPage } from './page.js';
import { readRange } from './range.js';
import { type PageAhead, ReadAhead } from './read-ahead.js';

/**
 * Yields entries ordered by partition and then by key, which is the order that saved cursors rely on. A small result is read in
 * key order and then sorted. A large one is read partition by partition, which takes a round trip for each.
 */
export async function* runScan(
  context: Context,
  scan: CheckedScan,
  options: CallOptions,
): AsyncGenerator<ScanPage, void, undefined> {
  let left = scan.limit;
  for await (const { records, next } of pagesOf(context, scan, options)) {
    const entries = records.slice(0, left).map(entryOf);
    left -= entries.length;
    if (entries.length > 0)
      yield { entries, next: left === 0 ? entries.at(-1)!.key : (next ?? entries.at(-1)!.key) };
    if (left === 0) return;
  }
  yield { entries: [], next: undefined };
}

async function* pagesOf(
  context: Context,
  scan: CheckedScan,
  options: CallOptions,
): AsyncGenerator<MergedPage, void, undefined> {
  const held = new ReadAhead(context.readAhead);
  try {
    const few = await readFew(context, scan, options, held);
    if (few === undefined) held.give();
    yield* few === undefined ? eachPartition(context, scan, options, held) : inPages(few);
  } finally {
    held.close();
  }
}

/**
 * Reads all matching records in key order, and sorts them by partition. Returns undefined if they are too many, or if that read
 * fails.
 */
async function readFew(
  context: Context,
  { prefix, after, limit, level }: CheckedScan,
  options: CallOptions,
  held: ReadAhead,
): Promise<readonly RecordView[] | undefined> {
  const found: RecordView[] = [];
  let rest: KeyBounds | undefined = boundsOfPrefix(prefix);
  // If the limit is small and many keys match, the first partitions have enough of them. Reading all would then be mostly wasted.
  let left = Math.min(sortedScanRecordsMax, Math.max(sortedScanRecordsMin, 4 * limit));
  for (let pages = 0; rest !== undefined; pages += 1) {
    if (left === 0 || pages === sortedScanPagesMax) return undefined;
    try {
      const slice = await readRange(context, { ...rest, limit: left, level, isFew: true }, options);
      // Large values come one to a page, and would all be read before the first is returned.
      if (slice.rest !== undefined && slice.records.some(hasLargeValue)) return undefined;
      // The last page needs no room, because even a scan without room may hold one page.
      const bytes = slice.records.reduce((sum, record) => sum + record.bytes.length, 0);
      if (slice.rest !== undefined && !held.take(bytes)) return undefined;
      found.push(...slice.records);
      left -= slice.records.length;
      rest = slice.rest;
    } catch {
      // The scan falls back to asking each partition, which reports any lasting failure.
      return undefined;
    }
  }
  const { partitions } = context.options;
  const placed = found.map((record) => ({ record, partition: partitionOfHash(record.keyHash, partitions) }));
  placed.sort((a, b) => a.partition - b.partition || Buffer.compare(a.record.key, b.record.key));
  if (after.length === 0) return placed.map(({ record }) => record);
  const start = partitionOfKey(context, after);
  const isBehind = (partition: number, key: Uint8Array): boolean =>
    partition > start || (partition === start && Buffer.compare(key, after) > 0);
  return placed
    .filter(({ record, partition }) => isBehind(partition, record.key))
    .map(({ record }) => record);
}

/** Returns the range of the keys that begin with this prefix. */
export function boundsOfPrefix(prefix: Uint8Array): KeyBounds {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  const before = Uint8Array.from(prefix.subarray(0, last + 1));
  if (last >= 0) before[last]! += 1;
  return { from: prefix, before, reverse: false };
}

function* inPages(records: readonly RecordView[]): Generator<MergedPage, void> {
  let page: RecordView[] = [];
  let bytes = 0;
  for (const record of records) {
    bytes += record.bytes.length;
    if (page.length > 0 && (page.length === scanPageRecordsMax || bytes > scanPageBytesMax)) {
      yield { records: page, next: undefined };
      page = [];
      bytes = record.bytes.length;
    }
    page.push(record);
  }
  if (page.length > 0) yield { records: page, next: undefined };
}

/**
 * Yields the pages of all partitions in order. The first pages of the next few partitions are fetched ahead, because a store has
 * many partitions and each costs a round trip. Later pages are fetched only on demand.
 */
async function* eachPartition(
  context: Context,
  scan: CheckedScan,
  options: CallOptions,
  held: ReadAhead,
): AsyncGenerator<MergedPage, void, undefined> {
  const { partitions, scanAheadPages } = context.options;
  const endsAtMs = context.clock.monotonicMs() + (options.timeoutMs ?? Infinity);
  const { prefix, level } = scan;
  const limit = Math.min(scan.limit, scanPageRecordsMax);
  const fetch = (partition: number, after: Uint8Array): Promise<MergedPage> => {
    const timeoutMs = endsAtMs - context.clock.monotonicMs();
    const page = partitionPage(
      context,
      { partition, prefix, after, limit, level },
      { ...options, timeoutMs },
    );
    // A page that was fetched ahead may fail after the reader has left the scan. That must not be an unhandled rejection.
    page.catch(() => undefined);
    return page;
  };
  const start = scan.after.length === 0 ? 0 : partitionOfKey(context, scan.after);
  const ahead: PageAhead[] = [];
  for (let partition = start; partition < partitions; partition += 1) {
    const first = ahead.shift()?.claim() ?? fetch(partition, partition === start ? scan.after : noBytes);
    const end = Math.min(partitions, partition + scanAheadPages);
    for (let next = partition + 1 + ahead.length; next < end; next += 1) {
      const page = held.fetch(() => fetch(next, noBytes));
      if (page === undefined) break;
      ahead.push(page);
    }
    let page = await first;
    yield page;
    while (page.next !== undefined) {
      page = await fetch(partition, page.next);
      yield page;
    }
  }
}

/** Fetches the next records of one partition. */
export function partitionPage(
  context: Context,
  { level, ...bounds }: CheckedScan & { readonly partition: number },
  options: CallOptions,
): Promise<MergedPage> {
  const { partition } = bounds;
  const request: PageRequest = {
    what: `scan of partition ${partition}`,
    owners: localFirst(context, context.placement.owners(partition)),
    joint: context.placement.joint?.(partition),
    level,
    ask: (replica, call) => replica.scanPartition({ ...bounds, bytesMax: scanPageBytesMax, ...call }),
  };
  return fetchPage(context, request, options);
}

const noBytes = new Uint8Array(0);

/** The preference list with this member moved to the front, if it is in it: the local replica costs no network. */
function localFirst({ placement: { self } }: Context, owners: readonly number[]): readonly number[] {
  return owners.includes(self) ? [self, ...owners.filter((member) => member !== self)] : owners;
}
