import { isKvError, KvError } from '@kv/errors';

import { clearedAtOnce } from '../limits.js';

/**
 * Deletes the keys in batches as they arrive, so that memory does not grow with their number.
 *
 * @returns how many keys were deleted
 * @throws KvError of the first failed delete, with the number of deleted keys in its message
 */
export async function clear(
  keys: AsyncIterable<Buffer>,
  deleteMany: (keys: readonly Buffer[]) => Promise<readonly unknown[]>,
): Promise<number> {
  let cleared = 0;
  let some: Buffer[] = [];
  const deleteSome = async (): Promise<void> => {
    const results = await deleteMany(some);
    some = [];
    const failure = results.find(isKvError);
    cleared += results.filter((result) => !isKvError(result)).length;
    if (failure === undefined) return;
    const { code, message, outcome, required, received, cause } = failure;
    const facts = { outcome, required, received, cause };
    throw new KvError(code, `${cleared} keys were deleted, then: ${message}`, facts);
  };
  for await (const key of keys) {
    some.push(key);
    if (some.length === clearedAtOnce) await deleteSome();
  }
  await deleteSome();
  return cleared;
}
