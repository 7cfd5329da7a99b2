/**
 * A _refusal_ is a `RateLimitError` of a handler. A provider may refuse one job for ever, as when the request is too large.
 * Such a job must not keep its place, or it would stop all jobs behind it.
 */
import { backoffMs } from '@kv/arguments';

import type { RateLimitError } from '../errors.js';
import { refusalsInPlaceMax, refusalsMax, refusedMsMax } from '../limits.js';
import type { Refusals } from '../stored/layout.js';

/** A job that waits by itself is due at least this long after the delay of its error, so that other jobs get to start first. */
const headStartMs = 1_000;

const ownDelayMsMax = 3_600_000;

/** A worker saves up at most this many skips, because each may be a request to a provider that has asked it to wait. */
const skipsMax = 10;

/** A worker forgets the successes of all groups once it knows this many, which only makes it more careful. */
const groupsMax = 10_000;

/** Returns the refusals of an attempt after one more. */
export function afterRefusal(before: Refusals | undefined, attempt: number, nowMs: number): Refusals {
  return { attempt, count: (before?.count ?? 0) + 1, firstMs: before?.firstMs ?? Math.floor(nowMs) };
}

/** The time keeps a provider's outage from killing jobs, and the count keeps a long pause from doing so. */
export function isHopeless({ count, firstMs }: Refusals, nowMs: number): boolean {
  return count >= refusalsMax && nowMs - firstMs >= refusedMsMax;
}

/**
 * Returns how long a job waits by itself after this many refusals, the last of which has asked for `delayMs`.
 * Without the factor `jitter`, jobs that were refused together would come back together, and be refused again.
 */
export function ownDelayMs(count: number, { delayMs }: RateLimitError, jitter: number): number {
  const firstMs = delayMs + headStartMs;
  const round = Math.max(count - refusalsInPlaceMax - 1, 0);
  return backoffMs(round, { firstMs: firstMs * jitter, maxMs: Math.max(firstMs, ownDelayMsMax) });
}

/**
 * A job that has waited by itself need not stop the other jobs again. Otherwise a few such jobs would stop the queue most of the time.
 * But the provider may be refusing all jobs, so a worker must earn each wait that it skips by a success.
 */
export class SkipBudget {
  /** The waits that may be skipped for each group, and for the whole queue under `undefined`. */
  readonly #skips = new Map<string | undefined, number>();

  earn(group: string | undefined): void {
    if (this.#skips.size >= groupsMax) this.#skips.clear();
    for (const scope of new Set([undefined, group]))
      this.#skips.set(scope, Math.min((this.#skips.get(scope) ?? 0) + 1, skipsMax));
  }

  /** Returns whether the other jobs may go on after this error of a job that had `refusals` before it. */
  spend(refusals: number, { group }: RateLimitError): boolean {
    const skips = this.#skips.get(group) ?? 0;
    if (refusals <= refusalsInPlaceMax || skips === 0) return false;
    this.#skips.set(group, skips - 1);
    return true;
  }
}
