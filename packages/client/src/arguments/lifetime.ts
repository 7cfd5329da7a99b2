import { refuseSeconds, refuseZeroTtl } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { ttlMsMax } from '../limits.js';
import { checkedWhole } from './checks.js';

/** A value with the longest time to live expires before this date, so its expiry can be read and given again. */
const expiresAtMsMax = 2 * ttlMsMax;

/** How long a value lives. Without either option it never expires. */
export interface Lifetime {
  /** The value expires this many milliseconds from now. It is at least 1. */
  readonly ttlMs?: number | undefined;
  /**
   * When the value expires, in Unix milliseconds by this machine's clock. If that time has passed, it expires at once.
   *
   * A date more than 278 years ahead is shortened to 278 years. One after the year 2527 is rejected, and so is a number
   * that looks like Unix seconds. A conditional put with a past date still checks its condition. It then deletes an
   * existing key, and a new key lives for one millisecond.
   */
  readonly expiresAtMs?: number | undefined;
}

/**
 * Returns the remaining time to live in its wire form, where 0 means no expiry. Returns `undefined` if `expiresAtMs` has passed.
 */
export function checkedLifetimeMs({ ttlMs, expiresAtMs }: Lifetime, nowMs: () => number): number | undefined {
  if (expiresAtMs === undefined) {
    refuseZeroTtl(ttlMs);
    return ttlMs === undefined ? 0 : checkedWhole(ttlMs, { name: 'ttlMs', min: 1, max: ttlMsMax });
  }
  if (ttlMs !== undefined) {
    throw new KvError('invalid-argument', 'ttlMs and expiresAtMs: give only one of them');
  }
  const leftMs = Math.ceil(checkedExpiresAtMs(expiresAtMs) - nowMs());
  return leftMs > 0 ? Math.min(leftMs, ttlMsMax) : undefined;
}

/** The time to live of a key that is created after its expiry: the shortest there is, since 0 means for ever. */
export const expiredTtlMs = 1;

/** Checks a time in Unix milliseconds. A number that looks like seconds is refused, because the value would expire at once. */
export function checkedExpiresAtMs(expiresAtMs: number): number {
  const checked = checkedWhole(expiresAtMs, { name: 'expiresAtMs', min: 0, max: expiresAtMsMax });
  refuseSeconds(checked);
  return checked;
}
