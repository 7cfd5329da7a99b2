import { isKvError, keyBytesMax, type KeyRange, type RangeOptions } from '@kv/client';

import { behindReserved, type Database } from '../database.js';
import type { Client } from '../ports.js';

export type Listed = readonly [key: Uint8Array, value?: Uint8Array];

export interface Listing extends Pick<RangeOptions<'binary'>, 'gt' | 'limit' | 'timeoutMs' | 'signal'> {
  /** The start of the keys as clients know them. */
  readonly prefix?: Buffer;
  readonly withValues?: boolean;
}

/** Yields the stored keys of a database in order. It yields fewer than `limit` only if there are no more. */
export async function* listKeys(
  client: Client,
  database: Database,
  listing: Listing,
): AsyncGenerator<Listed> {
  const { withValues = false, prefix: start = Buffer.alloc(0), ...bounds } = listing;
  const prefix = Buffer.concat([database.prefix, start]);
  if (prefix.length > keyBytesMax) return;
  // Database 0 may surround the keys of the others. A second range then begins behind them.
  for (const range of [
    { prefix, ...bounds },
    { prefix, ...bounds, gte: behindReserved },
  ]) {
    let isInterrupted = false;
    for await (const each of withValues ? client.entries(range) : client.keys(range)) {
      const listed: Listed = Array.isArray(each) ? each : [each];
      isInterrupted = !database.has(listed[0]);
      if (isInterrupted) break;
      yield listed;
    }
    if (!isInterrupted) return;
  }
}

/** Returns the ranges that have a key which the user may read. @throws KvError `permission-denied` only if no range is readable */
export async function filledRanges(
  client: Client,
  ranges: readonly KeyRange<'binary'>[],
  timeoutMs: number,
): Promise<KeyRange<'binary'>[]> {
  let deniedCount = 0;
  const isFilled = async (range: KeyRange<'binary'>): Promise<boolean> => {
    try {
      for await (const key of client.keys({ ...range, limit: 1, timeoutMs })) return key.length > 0;
    } catch (error) {
      if (!isKvError(error) || error.code !== 'permission-denied' || ++deniedCount === ranges.length)
        throw error;
    }
    return false;
  };
  const verdicts = await Promise.all(ranges.map(isFilled));
  return ranges.filter((_, index) => verdicts[index]);
}
