import { backoffMs } from '@kv/arguments';

import { backoffMsFirst } from '../../limits/retries.js';
import type { Random } from '../../ports.js';

/**
 * Returns a pause that doubles with each round, counted from 0. It is cut by up to half at random, so clients do not retry in
 * step.
 */
export function jitteredBackoffMs(
  round: number,
  { maxMs, random }: { readonly maxMs: number; readonly random: Random },
): number {
  const longestMs = backoffMs(round, { firstMs: backoffMsFirst, maxMs });
  return longestMs * (0.5 + random.float() / 2);
}
