/** Pages of several replicas, merged by key (rule *Evidence*): the newest version of each counts, as in a read. */
import { type RecordView, viewRecords } from '@kv/storage';

import { mergedPageBytesMax } from '../limits.js';
import { compareHeld, newestRecord } from '../messages/newest-record.js';
import type { ScanReply } from '../messages/replies.js';
import { evidenceOf, type Repair } from './evidence.js';
import type { Ownership } from './ownership.js';

export type PageReply = ScanReply & { readonly kind: 'page' };

export interface MergedPages {
  /** The newest record of each key, including tombstones and expired records. */
  readonly records: readonly RecordView[];
  /** The repairs for the replicas that lack the newest record of a key. */
  readonly repairs: readonly Repair[];
  /**
   * The horizon, which is the earliest last key among the pages that have more to follow. Up to this key every replica has
   * shown all that it holds, and later keys belong to the next page. It is undefined if no page has more.
   */
  readonly next: Uint8Array | undefined;
}

export interface MergeOptions {
  /** Whether the keys are in descending order. */
  readonly isReverse: boolean;
  /** For pages that span several partitions, this says which member's page counts for which key. */
  readonly ownership: Ownership | undefined;
}

export function mergePages(pages: ReadonlyMap<number, PageReply>, options: MergeOptions): MergedPages {
  const same = samePage([...pages.values()]);
  if (same === undefined || [...pages.values()].some(({ openPromises }) => openPromises?.more === true))
    return mergeByKey(pages, options);
  const records = viewRecords(same.bytes);
  return { records, repairs: [], next: same.more ? records.at(-1)?.key : undefined };
}

interface PageOf<Entry> {
  readonly records: readonly Entry[];
  readonly next: Uint8Array | undefined;
}

/** Ends a page early if no client could read it. Replicas that hold different keys may each have added a large value. */
export function fitted<Entry extends Pick<RecordView, 'key' | 'value'>>(page: PageOf<Entry>): PageOf<Entry> {
  const { records } = page;
  let bytes = 0;
  for (let index = 0; index < records.length; index += 1) {
    bytes += records[index]!.value.length;
    if (index > 0 && bytes > mergedPageBytesMax)
      return { records: records.slice(0, index), next: records[index - 1]!.key };
  }
  return page;
}

/**
 * Returns the page if all replicas sent the same bytes. They usually do, and comparing bytes takes a hundredth of the time of
 * a merge.
 */
function samePage([first, ...others]: readonly PageReply[]) {
  if (first?.bytes === undefined || others.length === 0) return undefined;
  const { bytes, more } = first;
  const isSame = (other: PageReply): boolean =>
    other.more === more && other.bytes !== undefined && Buffer.compare(bytes, other.bytes) === 0;
  const isCertain = ({ suspects }: PageReply): boolean => suspects === undefined || suspects.length === 0;
  return others.every(isSame) && isCertain(first) && others.every(isCertain) ? { bytes, more } : undefined;
}

interface Cursor {
  readonly member: number;
  readonly page: PageReply;
  readonly records: readonly RecordView[];
  index: number;
  /** The key of the next record, or undefined at the end of the page. */
  key: Uint8Array | undefined;
}

function mergeByKey(
  pages: ReadonlyMap<number, PageReply>,
  { isReverse, ownership }: MergeOptions,
): MergedPages {
  const sign = isReverse ? -1 : 1;
  const cursors = [...pages].map(([member, page]): Cursor => {
    const { records } = page;
    return { member, page, records, index: 0, key: records[0]?.key };
  });
  const lastKeys = cursors.map(({ page: { more, openPromises }, records }) => {
    if (openPromises?.more === true) return openPromises.keys.at(-1);
    return more ? records.at(-1)?.key : undefined;
  });
  const next = firstOf(lastKeys, sign);
  const merged: RecordView[] = [];
  const repairs: Repair[] = [];
  for (;;) {
    const nextKeys = cursors.map((cursor) => cursor.key);
    const key = firstOf(nextKeys, sign);
    if (key === undefined || (next !== undefined && sign * Buffer.compare(key, next) > 0)) break;
    const shown = cursors.map((cursor) => ({ record: shownAt(cursor, key), cursor }));
    const keyHash = shown.find(({ record }) => record !== undefined)!.record!.keyHash;
    const counting = shown.filter(({ cursor }) => tellsOf(cursor, keyHash, ownership));
    const newest = newestRecord(counting.map(({ record }) => record));
    if (newest === undefined) continue;
    merged.push(newest);
    const stale = counting.filter(({ record }) => record === undefined || compareHeld(record, newest) < 0);
    if (stale.length === 0) continue;
    const { member, page } = counting.find(({ record }) => record === newest)!.cursor;
    repairs.push({
      record: newest,
      evidence: evidenceOf(member, page),
      to: stale.map(({ cursor }) => cursor.member),
    });
  }
  return { records: merged, repairs, next };
}

/** Returns the page's record of the key, if it has one, and moves the cursor past it. */
function shownAt(cursor: Cursor, key: Uint8Array): RecordView | undefined {
  if (cursor.key === undefined || !isEqual(cursor.key, key)) return undefined;
  const record = cursor.records[cursor.index]!;
  cursor.index += 1;
  cursor.key = cursor.records[cursor.index]?.key;
  return record;
}

function tellsOf({ member, page }: Cursor, keyHash: number, ownership: Ownership | undefined): boolean {
  return ownership === undefined || ownership.tellsOf(member, keyHash, page.suspects ?? []);
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0;
}

/** The keys up to `through`, each once, in the direction of the scan. */
export function inOrder(
  keys: readonly Uint8Array[],
  { through, isReverse }: { readonly through: Uint8Array | undefined; readonly isReverse: boolean },
): Uint8Array[] {
  const sign = isReverse ? -1 : 1;
  return keys
    .filter((key) => through === undefined || sign * Buffer.compare(key, through) <= 0)
    .sort((a, b) => sign * Buffer.compare(a, b))
    .filter((key, index, sorted) => index === 0 || !isEqual(key, sorted[index - 1]!));
}

/** Returns the key that comes first in the direction of the scan. */
function firstOf(keys: readonly (Uint8Array | undefined)[], sign: number): Uint8Array | undefined {
  let first: Uint8Array | undefined;
  for (const key of keys) {
    if (key !== undefined && (first === undefined || sign * Buffer.compare(key, first) < 0)) first = key;
  }
  return first;
}
