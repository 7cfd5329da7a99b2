import { type HybridLogicalClock, type Timestamp, zeroTimestamp } from '@kv/hlc';

/**
 * The read time of repairs and merges. They copy expired records like any other, so they need no time. If they sent the
 * member's own, all others would refuse a member whose time is still ahead from a wrong clock, and it could be neither
 * rebuilt nor repaired.
 */
export const anyTime = zeroTimestamp;

/**
 * Returns the time from which a client makes its next upper bound (rule *Bounds*). It ignores merged times, so that no other write's
 * bound can move it.
 */
export function serverTime({ hlc }: { readonly hlc: HybridLogicalClock }): Timestamp {
  return orCeiling(hlc, () => hlc.wallTime());
}

/** Returns the time up to which this member may have called records expired (rule *Expiry*). */
export function latestTime({ hlc }: { readonly hlc: HybridLogicalClock }): Timestamp {
  return orCeiling(hlc, () => hlc.current());
}

/** A clock outside the range of timestamps must not turn an answer into an exception. */
function orCeiling(hlc: HybridLogicalClock, read: () => Timestamp): Timestamp {
  try {
    return read();
  } catch {
    return hlc.ceiling();
  }
}
