/** The keys of a page whose promise is above their record: what the page shows of them may never take effect (rule *Strong reads*). */
import { isStatusKey, type RangePage, type RecordView, type StorageEngine, viewRecords } from '@kv/storage';

import { pagePromisesMax } from '../limits.js';
import { isAbove } from '../messages/newest-record.js';
import type { RangeOperation, ScanOperation } from '../messages/replica.js';
import type { OpenPromises } from '../messages/replies.js';
import { inOrder } from '../quorum/merge-pages.js';
import { anyTime } from './times.js';

interface Page {
  readonly records: readonly RecordView[];
  readonly more: boolean;
}

/** Call this in the turn in which the page was read. Pages for repairs and merges need no promises. */
export function openPromisesOfPartition(
  { promises }: StorageEngine,
  { partition, prefix, after, at }: ScanOperation,
  page: Page,
): OpenPromises | undefined {
  if (promises.size === 0 || at === anyTime) return undefined;
  const keys = Array.from(promises.open(partition), ({ key }) => key).filter(
    (key) => Buffer.compare(key.subarray(0, prefix.length), prefix) === 0 && Buffer.compare(key, after) > 0,
  );
  return named(keys, page, false);
}

/**
 * The page of a range is read over several turns. Call this before the read, and call the function that it returns afterwards. A
 * promise may have been made and fulfilled meanwhile, and still be above the record in the page.
 */
export function openPromisesOfRange(
  engine: StorageEngine,
  { from, before, reverse }: RangeOperation,
): (page: RangePage) => OpenPromises | undefined {
  const { promises, appended } = engine;
  const keys = Array.from(promises.open(), ({ key }) => key).filter(
    (key) => Buffer.compare(key, from) >= 0 && (before.length === 0 || Buffer.compare(key, before) < 0),
  );
  return ({ records: bytes, more }) => {
    const hasChanged = promises.size > 0 && engine.appended !== appended;
    if (keys.length === 0 && !hasChanged) return undefined;
    const records = viewRecords(bytes);
    for (const record of hasChanged ? records : []) {
      const promise = promises.get(record.key, record.keyHash);
      if (promise !== undefined && isAbove(promise.ballot, record)) keys.push(record.key);
    }
    return named(keys, { records, more }, reverse);
  };
}

function named(
  keys: readonly Uint8Array[],
  { records, more }: Page,
  isReverse: boolean,
): OpenPromises | undefined {
  const ofClients = keys.filter((key) => !isStatusKey(key));
  const sorted = inOrder(ofClients, { through: more ? records.at(-1)?.key : undefined, isReverse });
  if (sorted.length === 0) return undefined;
  return { keys: sorted.slice(0, pagePromisesMax), more: sorted.length > pagePromisesMax };
}
