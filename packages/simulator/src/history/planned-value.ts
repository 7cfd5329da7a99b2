import { keyUseOf, type PlannedOperation } from '../plan/plan.js';

/** All increments of a run add up to less than this, so a sum is seldom the value of another put. */
const numbersApart = 10_000_000;

const numberBytesMax = 100;

/** Unique, and as long as was asked for. Where updates are made, a short value is a number, which increments can add to. */
export function valueOf({ id, key, valueBytes }: PlannedOperation): string {
  const isNumber = keyUseOf(key) !== 'plain' && valueBytes <= numberBytesMax;
  return isNumber ? String(id * numbersApart) : `v${id}`.padEnd(valueBytes, '.');
}
