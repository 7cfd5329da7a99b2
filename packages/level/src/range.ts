import type { RangeOptions } from '@kv/storage';

/** A range as abstract-level passes it, with encoded bounds. The iterators count `limit` themselves. */
export interface LevelRange {
  readonly gt?: Uint8Array | undefined;
  readonly gte?: Uint8Array | undefined;
  readonly lt?: Uint8Array | undefined;
  readonly lte?: Uint8Array | undefined;
  readonly reverse: boolean;
}

/** A range as the store takes it, with at most one bound at each end. */
export type Range = Pick<RangeOptions<Uint8Array>, 'gt' | 'gte' | 'lt' | 'lte' | 'reverse'>;

/**
 * Converts a range for the store. As in Level, `gte` overrides `gt` and `lte` overrides `lt`, no matter which
 * is narrower. The bounds are copied, because an application may reuse its buffers while the iterator is open
 * and then seek.
 */
export function rangeOf({ gt, gte, lt, lte, reverse }: LevelRange): Range {
  return {
    ...(gte === undefined ? { gt: copyOf(gt) } : { gte: copyOf(gte) }),
    ...(lte === undefined ? { lt: copyOf(lt) } : { lte: copyOf(lte) }),
    reverse,
  };
}

function copyOf(bytes: Uint8Array | undefined): Uint8Array | undefined {
  return bytes === undefined ? undefined : Uint8Array.from(bytes);
}

/**
 * Returns the rest of the range from this key on, in the range's direction. As Level requires, there is no
 * rest (undefined) if the key lies outside the range.
 */
export function rangeFrom(range: Range, key: Uint8Array): Range | undefined {
  if (!isWithin(range, key)) return undefined;
  return range.reverse === true
    ? { ...range, lt: undefined, lte: copyOf(key) }
    : { ...range, gt: undefined, gte: copyOf(key) };
}

function isWithin({ gt, gte, lt, lte }: Range, key: Uint8Array): boolean {
  return (
    (gt === undefined || Buffer.compare(key, gt) > 0) &&
    (gte === undefined || Buffer.compare(key, gte) >= 0) &&
    (lt === undefined || Buffer.compare(key, lt) < 0) &&
    (lte === undefined || Buffer.compare(key, lte) <= 0)
  );
}
