import { valueBytesMax } from '@kv/client';
import type { SeededRandom } from '@kv/testing';

import type { PlannedOperation } from './plan.js';
import type { Profile } from './profile.js';

export const largeValueBytesMin = 1024 * 1024 + 1;

/** Most large values are just above 1 MiB, which takes the same paths at less cost. */
export function withLargeValues(
  random: SeededRandom,
  operations: PlannedOperation[],
  { largeShare, lineMbits }: Profile,
): PlannedOperation[] {
  if (largeShare === undefined) return operations;
  return operations.map((operation) => {
    if (random.float() >= largeShare) return operation;
    if (lineMbits !== undefined) return { ...operation, valueBytes: random.below(largeValueBytesMin) };
    return {
      ...operation,
      valueBytes: random.float() < 0.1 ? valueBytesMax : largeValueBytesMin + random.below(1_000),
    };
  });
}
