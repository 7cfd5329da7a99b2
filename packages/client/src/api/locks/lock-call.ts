/** Checks the arguments of `lock` and `tryLock`. */
import { checkedSignal, checkNames, type FailedCall, type WaitBounds } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { keyBytes } from '../../arguments/bounded-bytes.js';
import { checkedWhole } from '../../arguments/checks.js';
import type { AnyEncoding, Codec, Encodable } from '../../arguments/encoding.js';
import { lockOptionNames } from '../../arguments/option-names.js';
import {
  keyBytesMax,
  leaseMarginMs,
  lockPermitsMax,
  lockTtlMsDefault,
  lockTtlMsMin,
  timeoutMsMax,
} from '../../limits.js';
import { checkedTimeoutMs, type LockOptions } from '../../options.js';
import type { Clock } from '../../ports.js';
import type { Claim, ClaimTerms } from './claim.js';
import { LockKeys } from './lock-keys.js';

export interface LockCall {
  readonly keys: LockKeys;
  readonly terms: Omit<ClaimTerms, 'value'>;
  readonly permits: number;
  readonly label: string | undefined;
  readonly bounds: WaitBounds;
  /** The name as the caller gave it, and the prefix of its namespace, which errors name. */
  readonly named: Omit<FailedCall, 'operation'>;
  /** The entries that have to be removed when the call ends. */
  readonly claims: Set<Claim>;
}

export function lockCallOf<K extends AnyEncoding>(
  codec: Codec<K>,
  key: Encodable<K>,
  options: LockOptions,
  clock: Clock,
): LockCall {
  const checked = checkNames(options, lockOptionNames);
  const { ttlMs = lockTtlMsDefault, minHoldMs = 0, permits = 1, label, timeoutMs, signal } = checked;
  const terms = {
    ttlMs: checkedLockTtlMs(ttlMs),
    minHoldMs: checkedWhole(minHoldMs, { name: 'minHoldMs', min: 0, max: timeoutMsMax }),
  };
  const keys = new LockKeys(keyBytes(codec, key), codec);
  const waitMs = timeoutMs === undefined ? Infinity : checkedTimeoutMs(timeoutMs);
  const endsAtMs = clock.monotonicMs() + waitMs;
  return {
    keys,
    terms,
    permits: checkedPermits(permits, keys),
    label: label === undefined ? undefined : checkedLabel(label, keys),
    bounds: {
      signal: checkedSignal(signal),
      endsAtMs: () => endsAtMs,
      lateness: () => `the lock could not be acquired within ${waitMs} ms`,
      reason: 'lock-not-acquired',
    },
    named: { key, prefix: codec.prefixText, options: undefined },
    claims: new Set(),
  };
}

function checkedLockTtlMs(ttlMs: number): number {
  if (ttlMs < lockTtlMsMin) {
    const why = `a holder that cannot extend its lock gives it up ${leaseMarginMs} ms before it expires`;
    throw new KvError(
      'invalid-argument',
      `ttlMs: a lock needs at least ${lockTtlMsMin}, not ${ttlMs}: ${why}`,
    );
  }
  return checkedWhole(ttlMs, { name: 'ttlMs', min: lockTtlMsMin, max: timeoutMsMax });
}

function checkedPermits(permits: number, keys: LockKeys): number {
  checkedWhole(permits, { name: 'permits', min: 1, max: lockPermitsMax });
  if (permits > 1 && !keys.allows(keys.permit(permits - 1))) throw noRoomError('permits');
  return permits;
}

function checkedLabel(label: unknown, keys: LockKeys): string {
  if (typeof label !== 'string') throw new TypeError(`label: a string is needed, not ${typeof label}`);
  if (!keys.allows(keys.label(Number.MAX_SAFE_INTEGER, label))) throw noRoomError('label');
  return label;
}

function noRoomError(option: string): KvError {
  const need = `it needs utf8 or binary keys, and the name and that text must fit into ${keyBytesMax} bytes`;
  return new KvError('invalid-argument', `${option}: this option adds text to the lock's name, so ${need}`);
}
