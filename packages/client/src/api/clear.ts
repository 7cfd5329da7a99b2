import { checkNames, outcomeOfAll, refuseConditions, refuseUnsetBounds, withKey } from '@kv/arguments';
import { factsOf, isKvError, KvError } from '@kv/errors';

import { type AnyEncoding, type Codec, keyFieldsOf } from '../arguments/encoding.js';
import { clearOptionNames } from '../arguments/option-names.js';
import { clearedAtOnce } from '../limits.js';
import type { ClearOptions } from '../options.js';
import type { ClientParts } from './assemble.js';
import { runMany } from './calls/many.js';

/** Deletes the keys of a range, and returns their number. */
export async function clear<K extends AnyEncoding, V extends AnyEncoding>(
  options: ClearOptions<K>,
  { options: defaults, ranges, operations, attempts }: ClientParts<K, V>,
): Promise<number> {
  refuseConditions(options, 'clear');
  // The bounds are read by name. A spread would drop those that are getters of a class, and every key would be deleted.
  const { prefix, gt, gte, lt, lte, signal, timeoutMs } = checkNames(options, clearOptionNames);
  refuseUnsetBounds(options);
  const { consistency = defaults.consistency } = options;
  // The keys are listed by a range read, which cannot be linearizable.
  const level = consistency === 'linearizable' ? 'quorum' : consistency;
  const keys = ranges.storedKeys({ prefix, gt, gte, lt, lte, signal, timeoutMs, consistency: level });
  const deletion = { consistency: options.consistency, signal, timeoutMs, previous: false };
  const operationOf = (key: Buffer) => operations.deleteStored(key, deletion);
  return deleteAll(keys, defaults.keys, (some) =>
    runMany(some, { operation: 'clear', isWrite: true, options, attempts, operationOf }).catch(resultsOf),
  );
}

/**
 * Deletes the keys in batches as they arrive, so that memory does not grow with their number.
 *
 * @returns how many keys were deleted
 * @throws KvError of the first failed delete, with its key, and with the number of deleted keys in its
 * message
 */
async function deleteAll<K extends AnyEncoding>(
  keys: AsyncIterable<Buffer>,
  codec: Codec<K>,
  deleteMany: (keys: readonly Buffer[]) => Promise<readonly unknown[]>,
): Promise<number> {
  let cleared = 0;
  let some: Buffer[] = [];
  const deleteSome = async (): Promise<void> => {
    const sent = some;
    some = [];
    const results = await deleteMany(sent);
    const failure = results.find(isKvError);
    cleared += results.filter((result) => !isKvError(result)).length;
    if (failure === undefined) return;
    const { code, message } = failure;
    // The outcome is that of the whole call, and not of the one delete.
    const outcome = cleared === 0 ? outcomeOfAll(results) : 'unknown';
    const facts = { ...factsOf(failure), outcome } as const;
    const error = new KvError(code, `${cleared} keys were deleted, then: ${message}`, facts);
    throw withKey(error, keyFieldsOf(codec, sent[results.indexOf(failure)]!));
  };
  for await (const key of keys) {
    some.push(key);
    if (some.length === clearedAtOnce) await deleteSome();
  }
  await deleteSome();
  return cleared;
}

function resultsOf(error: unknown): readonly unknown[] {
  if (!isKvError(error) || error.operation !== 'clear' || error.results === undefined) throw error;
  return error.results;
}
