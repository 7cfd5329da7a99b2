import { backoffMsFirst } from '../limits.js';
import type { Random } from '../ports.js';

/** Between half and all of a time that doubles with each round from 0 on, so that clients do not return in step. */
export function backoffMs(
  round: number,
  { maxMs, random }: { readonly maxMs: number; readonly random: Random },
): number {
  const longestMs = Math.min(maxMs, backoffMsFirst * 2 ** Math.min(round, 20));
  return longestMs * (0.5 + random.float() / 2);
}
