import { compareBytes } from '../../record/compare-bytes.js';
import type { KeyRange } from './key-range.js';
import { flagsAt, headerWords, keyAt, keyBytesAt } from '../records/record-words.js';
import { wordOf } from '../records/segment.js';
import type { SegmentedMemory } from '../segmented-memory.js';

/**
 * Finds the few keys of a range by scanning all keys in slices. That is a tenth of the work of sorting them,
 * and serves requests until they are sorted. Every key that exists throughout the search is found.
 */
export class KeySearch {
  readonly #memory: SegmentedMemory;
  readonly #range: KeyRange;
  readonly #found: Uint8Array[] = [];
  #nextHash = 0;
  #isDone = false;

  constructor(memory: SegmentedMemory, range: KeyRange) {
    this.#memory = memory;
    this.#range = range;
  }

  /** Is true if the range has too many keys, so that only some were found. */
  get isInVain(): boolean {
    return this.#found.length > foundMax;
  }

  /** Does one slice of the search, and returns whether it has finished. */
  search(): boolean {
    if (!this.#isDone) this.#isDone = this.#look();
    return this.#isDone || this.isInVain;
  }

  /** Returns the keys that were found, in the order of the range. */
  found(): readonly Uint8Array[] {
    const sign = this.#range.reverse ? -1 : 1;
    return this.#found.sort((a, b) => sign * compareBytes(a, b));
  }

  #look(): boolean {
    let looked = 0;
    let hash = this.#nextHash;
    for (const { words } of this.#memory.index.tablesFrom(hash)) {
      for (let word = 0; word < words.length; word += 2) {
        const location = words[word + 1]!;
        if (location === 0 || words[word]! >>> 0 < this.#nextHash) continue;
        // Never end a slice between two keys with the same hash.
        if (looked >= lookedAtOnce && words[word]! >>> 0 !== hash) {
          this.#nextHash = words[word]! >>> 0;
          return false;
        }
        hash = words[word]! >>> 0;
        looked += 1;
        this.#lookAt(location);
      }
    }
    return true;
  }

  #lookAt(location: number): void {
    const { bytes, words } = this.#memory.segmentAt(location);
    const record = wordOf(location);
    const start = (record + headerWords(flagsAt(words, record))) << 2;
    if (!this.#range.holds(bytes, start, keyBytesAt(words, record))) return;
    this.#found.push(keyAt(words, record).slice());
  }
}

/** This many keys are sorted within a millisecond. */
const foundMax = 1_024;

/** This keeps a slice at about a millisecond. */
const lookedAtOnce = 8_192;
