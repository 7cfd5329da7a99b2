import { compareBytes } from '../../record/compare-bytes.js';
import type { OrderedKeys } from './ordered-keys.js';

export interface ScanOptions {
  /** Selects the keys that begin with these bytes. */
  readonly prefix?: Uint8Array | undefined;
  /** Selects the keys above this one. */
  readonly after?: Uint8Array | undefined;
  /** Selects this key and those above it. */
  readonly from?: Uint8Array | undefined;
  /** Selects the keys below this one. */
  readonly before?: Uint8Array | undefined;
  /** Selects this key and those below it. */
  readonly through?: Uint8Array | undefined;
  /** Iterates from the last key to the first. Default false. */
  readonly reverse?: boolean | undefined;
}

/** Where a range begins or ends; the key itself belongs to it unless `open`. */
interface Bound {
  readonly key: Uint8Array;
  readonly open: boolean;
}

/** A range of keys, gone through in one direction. */
export class KeyRange {
  readonly reverse: boolean;
  readonly #lower: Bound | undefined;
  readonly #upper: Bound | undefined;

  constructor({ prefix, from, after, before, through, reverse = false }: ScanOptions) {
    this.reverse = reverse;
    const lowers = [closed(from), opened(after), closed(prefix)];
    const uppers = [closed(through), opened(before), prefix === undefined ? undefined : endOfPrefix(prefix)];
    this.#lower = lowers.reduce((a, b) =>
      a === undefined || (b !== undefined && compareLowers(b, a) > 0) ? b : a,
    );
    this.#upper = uppers.reduce((a, b) =>
      a === undefined || (b !== undefined && compareUppers(b, a) < 0) ? b : a,
    );
  }

  /** Returns the first key in the range and the first one above it, as far as the range has bounds. */
  edges(): Uint8Array[] {
    const edgeOf = (bound: Bound | undefined, isLower: boolean): Uint8Array[] => {
      if (bound === undefined) return [];
      return [bound.open === isLower ? Uint8Array.from([...bound.key, 0]) : Uint8Array.from(bound.key)];
    };
    return [...edgeOf(this.#lower, true), ...edgeOf(this.#upper, false)];
  }

  /** Returns a text that only ranges of the same keys share. */
  toString(): string {
    return [this.#lower === undefined, ...this.edges()].join(' ');
  }

  /** Returns whether the key of `length` bytes at `start` is in the range. */
  holds(bytes: Uint8Array, start: number, length: number): boolean {
    const lower = this.#lower;
    const upper = this.#upper;
    if (lower !== undefined) {
      const order = compareAt(bytes, start, length, lower.key);
      if (order < 0 || (order === 0 && lower.open)) return false;
    }
    if (upper === undefined) return true;
    const order = compareAt(bytes, start, length, upper.key);
    return order < 0 || (order === 0 && !upper.open);
  }

  /**
   * Yields the list's keys that are in the range, after `last` if that is given. The keys are valid only
   * until the list changes.
   */
  *in(list: OrderedKeys, last: Uint8Array | undefined): Generator<Uint8Array, void> {
    const [begin, end] = this.reverse ? [this.#upper, this.#lower] : [this.#lower, this.#upper];
    const start = last ?? begin?.key;
    const after = last !== undefined || begin?.open === true;
    const keys = this.reverse ? list.downFrom(start, { after }) : list.from(start, { after });
    const sign = this.reverse ? -1 : 1;
    for (const key of keys) {
      if (end !== undefined) {
        const order = sign * compareBytes(key, end.key);
        if (order > 0 || (order === 0 && end.open)) return;
      }
      yield key;
    }
  }
}

export function compareAt(bytes: Uint8Array, start: number, length: number, key: Uint8Array): number {
  const shared = length < key.length ? length : key.length;
  for (let index = 0; index < shared; index += 1) {
    const difference = bytes[start + index]! - key[index]!;
    if (difference !== 0) return difference;
  }
  return length - key.length;
}

function closed(key: Uint8Array | undefined): Bound | undefined {
  return key === undefined ? undefined : { key, open: false };
}

function opened(key: Uint8Array | undefined): Bound | undefined {
  return key === undefined ? undefined : { key, open: true };
}

/** Returns the first key above all keys with this prefix, or undefined if there is none. */
function endOfPrefix(prefix: Uint8Array): Bound | undefined {
  const at = prefix.findLastIndex((byte) => byte !== 0xff);
  if (at < 0) return undefined;
  // A copy: `slice` of a Buffer is a view, and the caller would see its own prefix change.
  const key = Uint8Array.from(prefix.subarray(0, at + 1));
  key[at]! += 1;
  return { key, open: true };
}

function compareLowers(a: Bound, b: Bound): number {
  return compareBytes(a.key, b.key) || Number(a.open) - Number(b.open);
}

function compareUppers(a: Bound, b: Bound): number {
  return compareBytes(a.key, b.key) || Number(b.open) - Number(a.open);
}
