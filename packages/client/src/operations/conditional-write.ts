import type { Condition } from '@kv/arguments';
import type { PutIfResponse } from '@kv/proto';

import { expiredTtlMs } from '../arguments/lifetime.js';
import type { Operation } from './base-operation.js';
import type { Bounds } from './operation-traits.js';
import { Update } from './update.js';

/** A conditional put or delete, checked and encoded. */
export interface ConditionalWrite extends Condition {
  readonly key: Buffer;
  /** Without a value the write is a delete, which needs `ifVersion`. */
  readonly value: Buffer | undefined;
  /** The result of `checkedLifetimeMs`: 0 means no expiry, and `undefined` means that the expiry has passed. */
  readonly ttlMs: number | undefined;
  /** The date from which `ttlMs` was computed, if the caller gave one. */
  readonly expiresAtMs?: number | undefined;
  readonly omitPrevious: boolean;
  readonly ignoreQuota?: boolean | undefined;
}

export function conditionalWrite<T>(
  { key, value, ttlMs, expiresAtMs, omitPrevious, ifVersion, keepTtl, ignoreQuota }: ConditionalWrite,
  bounds: Bounds,
  decode: (response: PutIfResponse) => T,
): Operation<T> {
  const ifAbsent = ifVersion === undefined;
  // A value that has expired already only removes the one that it replaces.
  if (value === undefined || (ttlMs === undefined && !ifAbsent)) {
    const request = { key, omitPrevious, ifVersion, stampAbove: 0, stampNotAfter: 0 };
    return new Update('deleteIf', request, bounds, decode);
  }
  const request = {
    key,
    value,
    ttlMs: ttlMs ?? expiredTtlMs,
    omitPrevious,
    ifAbsent,
    ifVersion,
    keepTtl,
    urgent: bounds.isUrgent,
    ignoreQuota: ignoreQuota === true || undefined,
    stampAbove: 0,
    stampNotAfter: 0,
  };
  return new Update('putIf', request, bounds, decode).expiringAt(expiresAtMs);
}
