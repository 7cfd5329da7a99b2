import { FileShrunkError } from '../files/read-fully.js';
import { copiedEndBytesMax, readingsMax, zerosAheadBytes } from '../limits.js';
import { type HeldChain, holdChain, keptChanging, type StoreDirectory } from './held-chain.js';

export interface Reading<Result> {
  readonly result: Result;
  /** Each sentence names a damaged file, and the place in it. */
  readonly damage: readonly string[];
}

/**
 * Reads one state of a directory that may have a writer, and changes nothing. `read` may be called several times.
 *
 * A read that overlaps a write can see a part of it, which looks like damage. The writer has moved on by the next
 * reading, so damage counts only if two readings find the same.
 *
 * @throws KvError `unavailable` if the writer has disturbed every reading
 */
export async function readWithoutLock<Result>(
  place: StoreDirectory,
  read: (chain: HeldChain) => Promise<Reading<Result>>,
): Promise<Result> {
  let copiedBytes = zerosAheadBytes;
  let damageBefore = '';
  for (let readings = 0; readings < readingsMax; readings += 1) {
    const chain = await holdChain(place, copiedBytes);
    try {
      const reading = await read(chain);
      const damage = reading.damage.join('\n');
      if (damage === '' || damage === damageBefore) return reading.result;
      damageBefore = damage;
    } catch (error) {
      if (!(error instanceof FileShrunkError)) throw error;
      // A checkpoint has overtaken the reading. Copying files is faster than writing them, so the next one will not.
      copiedBytes = copiedEndBytesMax;
    } finally {
      await chain.release();
    }
  }
  throw keptChanging(place.directory);
}
