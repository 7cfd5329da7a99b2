/**
 * Sets a new expiry without the client resending the value. That is an update, with a new version (rule 30).
 *
 * While a member of an older release is in the cluster there are no updates. The node then reads the value and stores it again, a few
 * counters above the version that it read, by an incarnation that no member has (rule 10). A value below the purge floor is stored
 * just above the floor instead, since replicas take no write below it (rule 18).
 */
import { incarnationOf, physicalMs, type Timestamp, type Version } from '@kv/hlc';

import { thrownError } from '../../errors.js';
import { ttlMsMax } from '../../limits.js';
import { checkTouch } from '../check-request.js';
import { type Context, offersUpdates, ownCopy, serverTime } from '../context.js';
import type { CallOptions, TouchRequest, TouchResult } from '../requests.js';
import type { Promises } from '../submissions.js';

export type Touch = (request: TouchRequest, options?: CallOptions) => Promise<TouchResult>;

export function createTouch(context: Context, operations: Promises): Touch {
  const storeAgain = createStoreAgain(context, operations);
  return async (request, options = {}) => {
    checkTouch(request);
    const { key, ttlMs, lowerBound, upperBound, reserveBytes } = request;
    if (!offersUpdates(context)) {
      const found = await storeAgain(request, options);
      return { found, version: undefined, serverTime: serverTime(context) };
    }
    reserveBytes?.(ownCopy(context, key)?.value.length ?? 0);
    const update = { kind: 'touch', ttlMs } as const;
    const { after } = await operations.update(
      { key, update, lowerBound, upperBound, omitPrevious: true, isRepeatable: true },
      options,
    );
    return { found: after !== undefined, version: after?.version, serverTime: serverTime(context) };
  };
}

/** Makes the touch for clusters without updates. That function returns whether the key exists. */
function createStoreAgain(context: Context, { get, put }: Pick<Promises, 'get' | 'put'>) {
  let touches = 0;
  return async ({ key, ttlMs, reserveBytes }: TouchRequest, options: CallOptions): Promise<boolean> => {
    const { clock } = context;
    const endsAtMs = clock.monotonicMs() + (options.timeoutMs ?? Infinity);
    const floor = context.purgeFloor?.() ?? 0;
    const read = await get({ key, consistency: 'quorum' }, options).catch((error: unknown) => {
      throw thrownError(error, 'not-applied');
    });
    if (!read.found) return false;
    reserveBytes?.(read.value.length);
    touches = (touches + 1) % touchesAtOnceMax;
    const version = revisionOf(Math.max(read.version.timestamp, floor), {
      by: context.options.node(),
      number: touches,
    });
    const write = {
      key,
      value: read.value,
      wantPrevious: false,
      // A time to live counts from the version.
      ttlMs: ttlMs === 0 ? 0 : lifetimeFrom(version, physicalMs(serverTime(context)) + ttlMs),
      consistency: 'linearizable' as const,
      reserved: version,
    };
    await put(write, { ...options, timeoutMs: endsAtMs - clock.monotonicMs() });
    return true;
  };
}

/** One node can touch the same value this many times at once, each time with a different version. */
const touchesAtOnceMax = 64;

function revisionOf(
  timestamp: number,
  { by, number }: { readonly by: number; readonly number: number },
): Version {
  return { timestamp: (timestamp + 1 + number) as Timestamp, node: by - incarnationOf(by) + noIncarnation };
}

/** The highest possible incarnation, which no member reaches. */
const noIncarnation = 0xffff;

function lifetimeFrom({ timestamp }: Version, expiresAtMs: number): number {
  return Math.min(Math.max(1, expiresAtMs - physicalMs(timestamp)), ttlMsMax);
}
