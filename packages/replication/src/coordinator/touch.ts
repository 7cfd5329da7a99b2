/**
 * Gives a value another time to live without its client sending it: a node reads it and stores it again.
 *
 * As a version of its own that would be a lost update, for whatever was put between the two would be beaten. So it is stored as a
 * version just above the one that was read (rule 10 has the store of a version that was not issued for it): a few counters of its
 * timestamp further, by an incarnation that no member has. Every write that came later is newer, and stays.
 * A value below the purge floor is stored just above the floor instead, since replicas take no write below it (rule 18).
 */
import { incarnationOf, physicalMs, type Timestamp, type Version } from '@kv/hlc';

import { thrownError } from '../errors.js';
import { ttlMsMax } from '../limits.js';
import { checkTouch } from './check-request.js';
import { type Context, serverTime } from './context.js';
import type { CallOptions, TouchRequest } from './requests.js';
import type { Promises } from './submissions.js';

export type Touch = (request: TouchRequest, options?: CallOptions) => Promise<boolean>;

export function createTouch(context: Context, { get, put }: Pick<Promises, 'get' | 'put'>): Touch {
  let touches = 0;
  return async (request, options = {}) => {
    checkTouch(request);
    const { key, ttlMs, admit } = request;
    const { clock } = context;
    const endsAtMs = clock.monotonicMs() + (options.timeoutMs ?? Infinity);
    const floor = context.purgeFloor?.() ?? 0;
    const read = await get({ key, consistency: 'quorum' }, options).catch((error: unknown) => {
      throw thrownError(error, 'not-applied');
    });
    if (!read.found) return false;
    admit?.(read.value.length);
    touches = (touches + 1) % touchesAtOnceMax;
    const version = revisionOf(Math.max(read.version.timestamp, floor), {
      by: context.options.node(),
      number: touches,
    });
    const write = {
      ...{ key, value: read.value, wantPrevious: false },
      // A time to live counts from the version.
      ttlMs: ttlMs === 0 ? 0 : lifetimeFrom(version, physicalMs(serverTime(context)) + ttlMs),
      ...({ consistency: 'linearizable', reserved: version } as const),
    };
    await put(write, { ...options, timeoutMs: endsAtMs - clock.monotonicMs() });
    return true;
  };
}

/** Of one value by one node: each has a version of its own. */
const touchesAtOnceMax = 64;

function revisionOf(
  timestamp: number,
  { by, number }: { readonly by: number; readonly number: number },
): Version {
  return { timestamp: (timestamp + 1 + number) as Timestamp, node: by - incarnationOf(by) + noIncarnation };
}

/** The last that there could be. */
const noIncarnation = 0xffff;

function lifetimeFrom({ timestamp }: Version, expiresAtMs: number): number {
  return Math.min(Math.max(1, expiresAtMs - physicalMs(timestamp)), ttlMsMax);
}
