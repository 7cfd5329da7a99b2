import { prefixBytes } from '../../arguments/bounded-bytes.js';
import type { AnyEncoding, Codec } from '../../arguments/encoding.js';
import type { KeyRange } from '../../options.js';

/** A range in its wire form: `from` is included and `before` is not. An empty buffer means no bound. */
export interface KeyBounds {
  readonly from: Buffer;
  readonly before: Buffer;
}

export interface CheckedRange {
  /** The bounds are `undefined` if no key can be in the range. */
  readonly bounds: KeyBounds | undefined;
  /** The greatest of `prefix`, `gt` and `gte`, as the caller gave it. It is empty if there is none. */
  readonly start: Buffer;
}

/** Converts a range to its wire form. */
export function checkedRange<K extends AnyEncoding>(keys: Codec<K>, range: KeyRange<K>): CheckedRange {
  const prefix = prefixBytes(keys, range.prefix);
  const [gte, gt, lt, lte] = (['gte', 'gt', 'lt', 'lte'] as const).map((name) => {
    const key = range[name];
    return key === undefined ? undefined : Buffer.from(keys.encode(key, name));
  });
  const start = greatest([gte, gt, prefix]);
  const from = greatest([gte, behind(gt), prefix]);
  const uppers = [lt, behind(lte), behindPrefix(prefix)].filter(isGiven);
  if (uppers.length === 0) return { start, bounds: { from, before: none } };
  const before = uppers.reduce((a, b) => (a.compare(b) <= 0 ? a : b));
  return { start, bounds: from.compare(before) < 0 ? { from, before } : undefined };
}

const none = Buffer.alloc(0);

function greatest(bounds: readonly (Buffer | undefined)[]): Buffer {
  return bounds.filter(isGiven).reduce((a, b) => (a.compare(b) >= 0 ? a : b), none);
}

function isGiven(bound: Buffer | undefined): bound is Buffer {
  return bound !== undefined;
}

/** Returns the smallest key that is greater than this one. */
function behind(key: Buffer | undefined): Buffer | undefined {
  return key && Buffer.concat([key, Buffer.alloc(1)]);
}

/** Returns the smallest key above all keys with this prefix, or `undefined` if there is none. */
function behindPrefix(prefix: Buffer): Buffer | undefined {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  if (last < 0) return undefined;
  const key = Buffer.from(prefix.subarray(0, last + 1));
  key[last]! += 1;
  return key;
}
