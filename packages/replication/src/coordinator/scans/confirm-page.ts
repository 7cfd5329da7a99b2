/** Replaces the entries of a page's doubtful keys with the results of strong reads (rule *Strong reads*). */
import { encodeRecord, readRecord, type RecordView } from '@kv/storage';
import { nameOf } from '@kv/watch';

import { recordsReturnedMax, scanPageBytesMax } from '../../limits.js';
import type { Context } from '../context.js';
import { leadingResults } from '../reads/leading-results.js';
import type { CallOptions } from '../requests.js';
import type { MergedPage, PageRequest } from './page-request.js';

export interface UnconfirmedPage extends MergedPage {
  /** The keys that need a strong read, in the order of the page. They need not be among its records. */
  readonly doubtful: readonly Uint8Array[];
}

/** The page ends early where the values that were read would make it too large. */
export async function confirmPage(
  context: Context,
  { records, doubtful, next: horizon }: UnconfirmedPage,
  { level: consistency, isReverse, omitValues }: PageRequest,
  options: () => CallOptions,
): Promise<MergedPage> {
  const confirmed: RecordView[] = [];
  let next = horizon;
  let bytes = 0;
  for (let first = 0; first < doubtful.length && bytes <= scanPageBytesMax;) {
    const keys = doubtful.slice(first, first + recordsReturnedMax);
    const reads = await leadingResults(keys.map((key) => context.get({ key, consistency }, options())));
    first += reads.length;
    for (const [index, read] of reads.entries()) {
      if (!read.found || bytes > scanPageBytesMax) continue;
      const key = keys[index]!;
      const { version, expiresAtMs } = read;
      const value = omitValues === true ? new Uint8Array(0) : read.value;
      confirmed.push(readRecord(encodeRecord({ key, value, version, expiresAtMs })));
      bytes += key.length + value.length;
      if (bytes > scanPageBytesMax) next = key;
    }
  }
  const sign = isReverse === true ? -1 : 1;
  const names = new Set(doubtful.map(nameOf));
  const certain = records.filter(
    ({ key }) => !names.has(nameOf(key)) && (next === undefined || sign * Buffer.compare(key, next) <= 0),
  );
  return { records: [...certain, ...confirmed].sort((a, b) => sign * Buffer.compare(a.key, b.key)), next };
}
