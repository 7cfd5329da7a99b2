/**
 * A _refusal_ is a `RateLimitError` of a handler. A provider may refuse one job for ever, as when the request is too large.
 * Such a job must not keep its place, or it would stop all jobs behind it.
 */
import { backoffMs } from '@kv/arguments';

import { refusalsInPlaceMax, refusalsMax, refusedMsMax } from '../limits.js';
import type { Refusals } from '../stored/layout.js';

/** A job that waits by itself is due at least this long after the delay of its error, so that other jobs get to start first. */
const headStartMs = 1_000;

const ownDelayMsMax = 3_600_000;

/** A worker forgets the successes of all groups once it knows this many, which only makes it more careful. */
const groupsMax = 10_000;

/** Returns the refusals of an attempt after one more. */
export function afterRefusal(before: Refusals | undefined, attempt: number, nowMs: number): Refusals {
  const lastMs = Math.floor(nowMs);
  return { attempt, count: (before?.count ?? 0) + 1, firstMs: before?.firstMs ?? lastMs, lastMs };
}

/** The time keeps a provider's outage from killing jobs, and the count keeps a long pause from doing so. */
export function isHopeless({ count, firstMs, lastMs }: Refusals): boolean {
  return count >= refusalsMax && lastMs - firstMs >= refusedMsMax;
}

/** Returns how long a job waits by itself after this many refusals, the last of which has asked for `delayMs`. */
export function ownDelayMs(count: number, delayMs: number): number {
  const firstMs = delayMs + headStartMs;
  const round = Math.max(count - refusalsInPlaceMax - 1, 0);
  return backoffMs(round, { firstMs, maxMs: Math.max(firstMs, ownDelayMsMax) });
}

/** Knows when this worker's jobs have last succeeded, and so whether a provider refuses one job or all of them. */
export class Successes {
  #lastMs = -Infinity;
  readonly #lastMsOfGroups = new Map<string, number>();

  note(group: string | undefined, nowMs: number): void {
    this.#lastMs = nowMs;
    if (this.#lastMsOfGroups.size >= groupsMax) this.#lastMsOfGroups.clear();
    if (group !== undefined) this.#lastMsOfGroups.set(group, nowMs);
  }

  /**
   * Returns whether a refusal makes the other jobs of the queue, or of the error's group, wait too. It does not if one of them has
   * succeeded while the job waited by itself. Otherwise a few such jobs would keep the queue waiting most of the time.
   */
  mustOthersWait(
    before: Refusals | undefined,
    { group }: Error & { readonly group?: string | undefined },
  ): boolean {
    if (before === undefined || before.count <= refusalsInPlaceMax) return true;
    const succeededMs = group === undefined ? this.#lastMs : this.#lastMsOfGroups.get(group);
    return (succeededMs ?? -Infinity) <= before.lastMs;
  }
}
