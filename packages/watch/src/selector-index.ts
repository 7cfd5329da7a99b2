/**
 * Finds the watches that select a key. A store asks on every write, so an unwatched key costs only one pass over its first bytes
 * and no allocation, however many selectors there are.
 *
 * Selectors are stored under a hash of their bytes. The hash of a key grows byte by byte, and is looked up at each length that
 * some selector has. A trie would do the same with an object for each byte of each selector.
 */
import { emptyHash, hashOf, nextHash } from './hash.js';
import { nameOf } from './key-name.js';

/** One key, or all keys that begin with a prefix. */
export interface KeySelector {
  readonly bytes: Uint8Array;
  readonly isPrefix: boolean;
}

/** Returns a name that is the same for equal selectors, and differs for all others. */
export function selectorName({ bytes, isPrefix }: KeySelector): string {
  return `${isPrefix ? 'p' : 'k'}${nameOf(bytes)}`;
}

interface Entry<Item> extends KeySelector {
  readonly items: Set<Item>;
}

export class SelectorIndex<Item> {
  readonly #byHash = new Map<number, readonly Entry<Item>[]>();
  /** How many entries have each length. The last number is never 0. */
  readonly #lengths: number[] = [];

  get isEmpty(): boolean {
    return this.#lengths.length === 0;
  }

  add(selector: KeySelector, item: Item): void {
    const hash = hashOf(selector.bytes);
    const entry = this.#entryOf(selector, hash) ?? this.#create(selector, hash);
    entry.items.add(item);
  }

  delete(selector: KeySelector, item: Item): void {
    const hash = hashOf(selector.bytes);
    const entry = this.#entryOf(selector, hash);
    if (entry?.items.delete(item) !== true || entry.items.size > 0) return;
    const others = this.#byHash.get(hash)!.filter((other) => other !== entry);
    if (others.length > 0) this.#byHash.set(hash, others);
    else this.#byHash.delete(hash);
    this.#lengths[entry.bytes.length]! -= 1;
    while (this.#lengths.at(-1) === 0) this.#lengths.pop();
  }

  /**
   * Returns the items of all selectors that match the key in `bytes` from `start` to `end`, or `undefined` if none does. An item
   * appears once for each of its matching selectors.
   */
  matches(bytes: Uint8Array, start = 0, end = bytes.length): Item[] | undefined {
    const lengths = this.#lengths;
    const keyLength = end - start;
    const longest = Math.min(keyLength, lengths.length - 1);
    let found: Item[] | undefined;
    for (let length = 0, hash = emptyHash; length <= longest; length += 1) {
      if (length > 0) hash = nextHash(hash, bytes[start + length - 1]!);
      const entries = lengths[length] === 0 ? undefined : this.#byHash.get(hash);
      if (entries === undefined) continue;
      for (const entry of entries) {
        if (entry.bytes.length !== length || !(entry.isPrefix || length === keyLength)) continue;
        if (liesAt(entry.bytes, bytes, start)) for (const item of entry.items) (found ??= []).push(item);
      }
    }
    return found;
  }

  #entryOf({ bytes, isPrefix }: KeySelector, hash: number): Entry<Item> | undefined {
    const isSame = (entry: Entry<Item>): boolean =>
      entry.isPrefix === isPrefix && entry.bytes.length === bytes.length && liesAt(entry.bytes, bytes, 0);
    return this.#byHash.get(hash)?.find(isSame);
  }

  #create({ bytes, isPrefix }: KeySelector, hash: number): Entry<Item> {
    // Copy the bytes, because a view would keep its whole message in memory.
    const entry = { bytes: Uint8Array.from(bytes), isPrefix, items: new Set<Item>() };
    this.#byHash.set(hash, [...(this.#byHash.get(hash) ?? []), entry]);
    while (this.#lengths.length <= bytes.length) this.#lengths.push(0);
    this.#lengths[bytes.length]! += 1;
    return entry;
  }
}

function liesAt(part: Uint8Array, bytes: Uint8Array, start: number): boolean {
  for (let index = 0; index < part.length; index += 1) if (part[index] !== bytes[start + index]) return false;
  return true;
}
