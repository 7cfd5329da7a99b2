import { fixedBytes } from '../../record/record-layout.js';
import type { Digests } from '../digests.js';
import type { HashIndex } from './hash-index.js';
import type { HashTable } from './hash-table.js';
import { keyHashWord, lengthAt, lengthWord } from '../records/record-words.js';
import { type Segment, slotOf, wordOf } from '../records/segment.js';

/**
 * Prefetches what a group of lookups will need into the CPU cache, before the first of them is made.
 *
 * With more keys than the caches hold, a lookup is a chain of cache misses: the index's table,
 * its array, the slot, and the record. These misses are most of the time that a write takes.
 * But a CPU runs ahead to independent loads, by some hundred instructions. So each link of the
 * chain is touched for all keys in its own loop, and their misses overlap. This is only a hint:
 * the data may have changed by the time of the lookup.
 */
export class FetchAhead {
  readonly #index: HashIndex;
  readonly #segments: readonly (Segment | undefined)[];
  readonly #digests: Digests | undefined;
  readonly #tables: HashTable[] = [];
  readonly #hashes = new Int32Array(fetchedAhead);
  readonly #locations = new Int32Array(fetchedAhead);
  #count = 0;
  /** The touched words end up here, or the compiler would remove the loads. */
  #sum = 0;

  /** @param digests the digests, if incoming records change them */
  constructor(index: HashIndex, segments: readonly (Segment | undefined)[], digests?: Digests) {
    this.#index = index;
    this.#segments = segments;
    this.#digests = digests;
  }

  /**
   * Prefetches for a few of the records that lie end to end, which need not be verified yet. Returns the
   * offset after the last of them.
   */
  forRecords(words: Int32Array, start: number, end: number): number {
    let offset = start;
    while (offset + fixedBytes <= end && this.#count < fetchedAhead) {
      const length = lengthAt(words, offset >>> 2);
      if (length < fixedBytes || (length & 7) !== 0) break;
      const hash = words[(offset >>> 2) + keyHashWord]!;
      if (this.#digests !== undefined) this.#sum ^= this.#digests.touch(hash);
      this.add(hash);
      offset += length;
    }
    this.fetch();
    return Math.max(offset, start + 1);
  }

  /** Adds a key for the next `fetch`, which takes at most `fetchedAhead`. */
  add(hash: number): void {
    this.#hashes[this.#count] = hash;
    this.#count += 1;
  }

  /** Prefetches a key that is a string, because reading it for encoding is one more cache miss. */
  text(key: unknown): void {
    if (typeof key === 'string') this.#sum ^= key.length;
  }

  /** Prefetches only the key's slot in the index. */
  slot(hash: number): void {
    this.#sum ^= this.#index.tableOf(hash).touch(hash);
  }

  /** Prefetches for all keys that were added since the last call. */
  fetch(): void {
    const count = this.#count;
    const hashes = this.#hashes;
    const tables = this.#tables;
    const locations = this.#locations;
    this.#count = 0;
    let sum = 0;
    for (let at = 0; at < count; at += 1) {
      tables[at] = this.#index.tableOf(hashes[at]!);
      sum ^= tables[at]!.capacity;
    }
    for (let at = 0; at < count; at += 1) sum ^= tables[at]!.words.length;
    for (let at = 0; at < count; at += 1) sum ^= tables[at]!.touch(hashes[at]!);
    for (let at = 0; at < count; at += 1) locations[at] = tables[at]!.locationOf(hashes[at]!);
    for (let at = 0; at < count; at += 1) sum ^= this.#touchRecord(locations[at]!);
    this.#sum ^= sum;
  }

  /** Prefetches the record of a key whose slot was prefetched. */
  record(hash: number): void {
    this.#sum ^= this.#touchRecord(this.#index.tableOf(hash).locationOf(hash));
  }

  /** Prefetches the headers of records that a walk of the index has found. */
  headers(locations: readonly number[]): void {
    const segments = this.#segments;
    let sum = 0;
    for (const location of locations) {
      const { words } = segments[slotOf(location)]!;
      const record = wordOf(location);
      sum ^= words[record]! ^ words[record + keyHashWord]!;
    }
    this.#sum ^= sum;
  }

  #touchRecord(location: number): number {
    if (location === 0) return 0;
    const segment = this.#segments[slotOf(location)]!;
    const { words } = segment;
    const record = wordOf(location);
    const key = record + keyWord < words.length ? words[record + keyWord]! : 0;
    return words[record + lengthWord]! ^ key ^ segment.touchDead(record << 2);
  }
}

/**
 * This word lies within most keys, with or without an operation id before them. Together with the record's
 * first words it covers the two cache lines that a lookup reads.
 */
const keyWord = 14;

/** This is a little more than the number of loads that a CPU can have in flight. */
export const fetchedAhead = 32;
