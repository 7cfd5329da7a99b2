import { backoffMsFirst } from '../../limits/retries.js';
import type { Random } from '../../ports.js';

/**
 * Returns a pause that doubles with each round, counted from 0. It is cut by up to half at random, so clients do not retry in
 * step.
 */
export function backoffMs(
  round: number,
  { maxMs, random }: { readonly maxMs: number; readonly random: Random },
): number {
  const longestMs = Math.min(maxMs, backoffMsFirst * 2 ** Math.min(round, 20));
  return longestMs * (0.5 + random.float() / 2);
}
