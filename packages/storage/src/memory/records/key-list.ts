import type { KeyWords } from './key-words.js';

/**
 * A reusable list of keys laid out in words. An operation that passes over many keys several times (to check,
 * prefetch and write) thus encodes and hashes each only once, and allocates no object per key.
 */
export class KeyList {
  #words: Int32Array = new Int32Array(wordsMin);
  /** Each key has three entries: its start, its length in bytes, and its hash. */
  #entries: Int32Array = new Int32Array(3 * keysMin);
  #count = 0;
  #used = 0;

  /** Empties the list, and frees its memory if it had grown large. */
  clear(): void {
    this.#count = 0;
    this.#used = 0;
    if (this.#words.length > wordsKept) this.#words = new Int32Array(wordsMin);
    if (this.#entries.length > wordsKept) this.#entries = new Int32Array(3 * keysMin);
  }

  add(key: KeyWords): void {
    const words = wordsOf(key.bytes);
    if (this.#used + words > this.#words.length) this.#words = enlarged(this.#words, this.#used + words);
    const entry = 3 * this.#count;
    if (entry >= this.#entries.length) this.#entries = enlarged(this.#entries, entry + 3);
    for (let word = 0; word < words; word += 1) this.#words[this.#used + word] = key.words[word]!;
    this.#entries[entry] = this.#used;
    this.#entries[entry + 1] = key.bytes;
    this.#entries[entry + 2] = key.hash;
    this.#count += 1;
    this.#used += words;
  }

  bytesOf(index: number): number {
    return this.#entries[3 * index + 1]!;
  }

  hashOf(index: number): number {
    return this.#entries[3 * index + 2]!;
  }

  /** Loads a key back into the `KeyWords` that it came from, which has room for it. */
  restore(index: number, into: KeyWords): void {
    const start = this.#entries[3 * index]!;
    into.bytes = this.bytesOf(index);
    into.hash = this.hashOf(index);
    const words = wordsOf(into.bytes);
    for (let word = 0; word < words; word += 1) into.words[word] = this.#words[start + word]!;
  }
}

function wordsOf(bytes: number): number {
  return (bytes + 3) >>> 2;
}

function enlarged(array: Int32Array, length: number): Int32Array {
  const larger = new Int32Array(Math.max(2 * array.length, length));
  larger.set(array);
  return larger;
}

const keysMin = 64;
const wordsMin = 256;

/** This is enough for a few thousand keys of usual length. */
const wordsKept = 64 * 1024;
