import { prefixBytes } from '../arguments/bounded-bytes.js';
import type { AnyEncoding, Codec, Encodable } from '../arguments/encoding.js';
import type { KeyRange } from '../options.js';

/** A range in its wire form: `from` is included and `before` is not. An empty buffer means no bound. */
export interface KeyBounds {
  readonly from: Buffer;
  readonly before: Buffer;
}

/** Converts a range to its wire form. Returns `undefined` if no key can be in it. */
export function keyBoundsOf<K extends AnyEncoding>(
  keys: Codec<K>,
  { prefix, gt, gte, lt, lte }: KeyRange<K>,
): KeyBounds | undefined {
  const bound = (key: Encodable<K> | undefined): Buffer | undefined =>
    key === undefined ? undefined : Buffer.from(keys.encode(key, 'key'));
  const start = prefix === undefined ? undefined : prefixBytes(prefix);
  const lowers = [bound(gte), behind(bound(gt)), start].filter(isGiven);
  const uppers = [bound(lt), behind(bound(lte)), start && behindPrefix(start)].filter(isGiven);
  const from = lowers.reduce((a, b) => (a.compare(b) >= 0 ? a : b), none);
  if (uppers.length === 0) return { from, before: none };
  const before = uppers.reduce((a, b) => (a.compare(b) <= 0 ? a : b));
  return from.compare(before) < 0 ? { from, before } : undefined;
}

const none = Buffer.alloc(0);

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
