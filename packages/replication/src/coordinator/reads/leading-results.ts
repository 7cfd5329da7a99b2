import { hasCode } from '@kv/errors';

/**
 * Returns the results of the reads before the first one that was refused as `overloaded`. A reply between members holds only a few large
 * values, so a caller that insisted on all its reads at once would never get on.
 *
 * @throws if the first read fails, or if the earliest failure has another code
 */
export async function leadingResults<Result>(reads: readonly Promise<Result>[]): Promise<Result[]> {
  try {
    return await Promise.all(reads);
  } catch (error) {
    if (!hasCode(error, 'overloaded')) throw error;
    const results: Result[] = [];
    for (const read of await Promise.allSettled(reads)) {
      if (read.status === 'rejected') break;
      results.push(read.value);
    }
    if (results.length === 0) throw error;
    return results;
  }
}
