import { factsOf, isKvError, KvError, type Outcome } from '@kv/errors';

import { withKey } from './failed-call.js';

/**
 * Returns the error of a `…Many` call that has tried all its keys. It has the code, the key and the other facts of the first failure.
 *
 * @param results has the result or the error of each key
 * @param failures are the errors among them, in their order, and at least one
 */
export function manyError(
  results: readonly unknown[],
  failures: readonly KvError[],
  { isWrite, item = 'key' }: { readonly isWrite: boolean; readonly item?: 'key' | 'job' },
): KvError {
  const first = failures[0]!;
  const count = `${failures.length} of ${results.length} ${item}s failed, and error.results has the result of each ${item}`;
  const facts = { ...factsOf(first), outcome: isWrite ? outcomeOfAll(results) : undefined };
  const error = new KvError(first.code, `${count}; the first failure: ${first.message}`, facts);
  // The results hold values, which loggers must not print.
  Object.defineProperty(error, 'results', { value: results, writable: true, configurable: true });
  return withKey(error, first);
}

/** Several writes are `not-applied` only if each of them is. */
export function outcomeOfAll(results: readonly unknown[]): Outcome {
  const isUntouched = results.every((result) => isKvError(result) && result.outcome === 'not-applied');
  return isUntouched ? 'not-applied' : 'unknown';
}
