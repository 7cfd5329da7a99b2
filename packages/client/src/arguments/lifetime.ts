import { refuseSeconds } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { ttlMsMax } from '../limits.js';
import { checkedWhole } from '../options.js';
import type { Clock } from '../ports.js';
import { systemClock } from '../transport/system.adapter.js';

/** A value with the longest time to live expires before this date, so its expiry can be read and given again. */
const expiresAtMsMax = 2 * ttlMsMax;

/** How long a value lives: for ever, unless one of these says otherwise. */
export interface Lifetime {
  /** Milliseconds from now after which the value is gone; 0 or left out: never. */
  readonly ttlMs?: number | undefined;
  /**
   * When the value is gone, in Unix milliseconds by this machine's clock; a time that has passed: at once. Safer than a `ttlMs`
   * that was computed, which means never when it comes to 0.
   */
  readonly expiresAtMs?: number | undefined;
}

/** What is left of a value's life, 0 = for ever, as on the wire; undefined: nothing. */
export function checkedLifetimeMs({ ttlMs, expiresAtMs }: Lifetime, nowMs: () => number): number | undefined {
  if (expiresAtMs === undefined) {
    return ttlMs === undefined ? 0 : checkedWhole(ttlMs, { name: 'ttlMs', min: 0, max: ttlMsMax });
  }
  if (ttlMs !== undefined) {
    throw new KvError('invalid-argument', 'ttlMs and expiresAtMs: only one of them can be meant');
  }
  const leftMs = Math.ceil(checkedExpiresAtMs(expiresAtMs) - nowMs());
  return leftMs > 0 ? Math.min(leftMs, ttlMsMax) : undefined;
}

/** The time to live of a key that is created after its expiry: the shortest there is, since 0 means for ever. */
export const expiredTtlMs = 1;

/** Tells Unix milliseconds, by this clock if it can. */
export function wallClockOf(clock: Clock): () => number {
  return () => clock.nowMs?.() ?? systemClock().nowMs();
}

/** Unix milliseconds. What must be seconds is refused: the value would be gone at once. */
export function checkedExpiresAtMs(expiresAtMs: number): number {
  const checked = checkedWhole(expiresAtMs, { name: 'expiresAtMs', min: 0, max: expiresAtMsMax });
  refuseSeconds(checked);
  return checked;
}
