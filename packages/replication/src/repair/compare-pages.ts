/**
 * Compares two replicas of a partition page by page, as a pure function.
 *
 * Both sides show their records in key order up to a last key. The smaller of these two keys is the horizon, and up to it
 * each side has shown all that it holds. For each key the newer record goes to the side that lacks it. The next pages
 * begin after the horizon. Tombstones and expired records count like any other (rule 16).
 */
import type { RecordView } from '@kv/storage';

import { compareHeld } from '../quorum/newest-record.js';
import { nextAfter } from './pages.js';

/** A page of records in key order, with one record for each key. */
export interface CopyPage {
  readonly records: readonly RecordView[];
  /** Whether more records follow the last one. */
  readonly more: boolean;
}

export interface PageDifference {
  /** The other replica's records that are newer than the local ones, or missing locally. */
  readonly keep: readonly RecordView[];
  /** The local records that are newer than the other replica's, or missing there. */
  readonly send: readonly RecordView[];
  /** The next pages begin after this key. It is undefined after the last pages. */
  readonly next: Uint8Array | undefined;
}

export function comparePages(theirs: CopyPage, ours: CopyPage): PageDifference {
  const keep: RecordView[] = [];
  const send: RecordView[] = [];
  const horizon = smaller(nextAfter(theirs), nextAfter(ours));
  let there = 0;
  let here = 0;
  for (;;) {
    const a = within(theirs.records[there], horizon);
    const b = within(ours.records[here], horizon);
    if (a === undefined && b === undefined) return { keep, send, next: horizon };
    const order = a === undefined ? 1 : b === undefined ? -1 : Buffer.compare(a.key, b.key);
    if (order <= 0) there += 1;
    if (order >= 0) here += 1;
    const newer = order !== 0 ? -order : compareHeld(a!, b!);
    if (newer > 0) keep.push(a!);
    else if (newer < 0) send.push(b!);
  }
}

function smaller(a: Uint8Array | undefined, b: Uint8Array | undefined): Uint8Array | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return Buffer.compare(a, b) <= 0 ? a : b;
}

function within(record: RecordView | undefined, horizon: Uint8Array | undefined): RecordView | undefined {
  if (record === undefined || horizon === undefined) return record;
  return Buffer.compare(record.key, horizon) <= 0 ? record : undefined;
}
