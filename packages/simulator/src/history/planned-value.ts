import { largeValueBytesMin } from '../plan/large-values.js';
import { keyUseOf, type PlannedOperation } from '../plan/plan.js';

/** All increments of a run add up to less than this, so a sum is seldom the value of another put. */
const numbersApart = 10_000_000;

const numberBytesMax = 100;

/** Returns a unique value for a key of transactions. Only a large value has its planned length. */
export function serialValueOf({ id, valueBytes }: Pick<PlannedOperation, 'id' | 'valueBytes'>): string {
  return `v${id}`.padEnd(valueBytes >= largeValueBytesMin ? valueBytes : 0, '.');
}

/**
 * Returns a unique value of the planned length. On keys with updates a short value is a number instead, so
 * that increments can add to it.
 */
export function valueOf({ id, key, valueBytes }: PlannedOperation): string {
  const isNumber = keyUseOf(key) !== 'plain' && valueBytes <= numberBytesMax;
  return isNumber ? String(id * numbersApart) : `v${id}`.padEnd(valueBytes, '.');
}
