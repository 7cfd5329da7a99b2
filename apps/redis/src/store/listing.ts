import { isKvError, keyBytesMax, type KeyRange, type RangeOptions } from '@kv/client';

import { type Database, reservedRangeOf } from '../database.js';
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
  // Database 0 may surround reserved keys. The listing then goes on behind them.
  let gte: Buffer | undefined;
  do {
    const range = { prefix, ...bounds, gte };
    gte = undefined;
    for await (const each of withValues ? client.entries(range) : client.keys(range)) {
      const listed: Listed = Array.isArray(each) ? each : [each];
      if (database.isShared) gte = reservedRangeOf(listed[0])?.behind;
      if (gte !== undefined) break;
      yield listed;
    }
  } while (gte !== undefined);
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
