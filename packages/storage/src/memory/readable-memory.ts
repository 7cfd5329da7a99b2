import { compareBytes } from '../record/compare-bytes.js';
import type { LogPosition } from '../record/log-position.js';
import type { RecordView } from '../record/record.js';
import { identityAt } from '../record/remainder.js';
import type { Digests } from './digests.js';
import { FetchAhead } from './index/fetch-ahead.js';
import { HashIndex } from './index/hash-index.js';
import { hashesOfPartition } from './index/hash-range.js';
import type { HashTable } from './index/hash-table.js';
import { KeyObservers } from './key-observers.js';
import { KeyWords } from './records/key-words.js';
import {
  expiryAt,
  flagsAt,
  headerWords,
  isRemainderAt,
  keyBytesAt,
  keyHashWord,
  lengthAt,
  nodeWord,
  sameKey,
  timestampHighWord,
  timestampLowWord,
  valueLengthWord,
  valueStartAt,
} from './records/record-words.js';
import { type Segment, slotOf, wordOf } from './records/segment.js';
import type { SegmentSpace } from './records/segment-space.js';

export interface ReadableMemoryOptions {
  /** Several indexes may point into one space. */
  readonly space: SegmentSpace;
  /** The digests, which the writing subclass maintains. */
  readonly digests?: Digests | undefined;
}

/** The half of the memory that finds and reads; `segmented-memory.ts` says what it promises, and why it is made so. */
export class ReadableMemory {
  /** The number of partitions, a power of two. */
  readonly partitions: number;
  readonly space: SegmentSpace;
  readonly index: HashIndex;
  readonly ahead: FetchAhead;
  readonly observers = new KeyObservers();
  /** The key that was loaded last, for `findLoaded` and `putLoaded`. */
  readonly key = new KeyWords();
  protected readonly segments: readonly (Segment | undefined)[];
  /** The table and slot that the last successful search found. */
  protected foundTable: HashTable | undefined;
  protected foundSlot = 0;

  constructor(partitions: number, { space, digests }: ReadableMemoryOptions) {
    this.partitions = partitions;
    this.space = space;
    this.segments = this.space.segments;
    this.index = new HashIndex(partitions);
    this.ahead = new FetchAhead(this.index, this.segments, digests);
  }

  /** Loads a key into `key`, and returns its hash as a signed integer. */
  loadKey(key: Uint8Array, hash?: number): number {
    this.key.load(key, hash);
    return this.key.hash;
  }

  /** @returns the location of the newest record of the key loaded last, 0 if there is none */
  findLoaded(): number {
    return this.findKey(this.key);
  }

  /** Works like `findLoaded`, for a key that was loaded elsewhere. */
  findKey({ hash, words, bytes }: KeyWords): number {
    return this.search(hash, words, 0, bytes);
  }

  find(key: Uint8Array): number {
    this.key.load(key);
    return this.findLoaded();
  }

  /** Returns the location of the newest record with the same key as the given one, or 0 if there is none. */
  findSame(words: Int32Array, record: number): number {
    const hash = words[record + keyHashWord]!;
    return this.search(hash, words, record + headerWords(flagsAt(words, record)), keyBytesAt(words, record));
  }

  segmentAt(location: number): Segment {
    return this.segments[slotOf(location)]!;
  }

  wordsAt(location: number): Int32Array {
    return this.segments[slotOf(location)]!.words;
  }

  /** Returns all bytes of the location's segment. Never write to them, and call `hold` if you keep them. */
  bytesAt(location: number): Uint8Array {
    return this.segments[slotOf(location)]!.bytes;
  }

  /**
   * Keeps the segment's memory from being reused, so that a view of the record stays valid
   * after it is replaced.
   */
  hold(location: number): void {
    this.segments[slotOf(location)]!.isHeld = true;
  }

  /** Returns the offset of the record's value in `bytesAt(location)`. */
  valueStartAt(location: number): number {
    return valueStartAt(this.segments[slotOf(location)]!.words, wordOf(location));
  }

  valueBytesAt(location: number): number {
    return this.segments[slotOf(location)]!.words[wordOf(location) + valueLengthWord]!;
  }

  /** Returns the expiry in Unix milliseconds, or 0 for never. */
  expiryAt(location: number): number {
    return expiryAt(this.segments[slotOf(location)]!.words, wordOf(location));
  }

  lengthAt(location: number): number {
    return lengthAt(this.segments[slotOf(location)]!.words, wordOf(location));
  }

  /** Returns a view of the record, which stays valid for as long as it is referenced. */
  viewAt(location: number): RecordView {
    return this.segments[slotOf(location)]!.viewAt(wordOf(location) << 2);
  }

  positionAt(location: number): LogPosition {
    return this.segments[slotOf(location)]!.positionAt(wordOf(location) << 2) as LogPosition;
  }

  /** The index entry of the record at a location; undefined if the index does not point at it. */
  entryOf(hash: number, location: number): { readonly table: HashTable; readonly slot: number } | undefined {
    const table = this.index.tableOf(hash);
    const entries = table.words;
    for (
      let slot = table.firstOf(hash);
      entries[2 * slot + 1] !== 0 && entries[2 * slot] === hash;
      slot += 1
    ) {
      if (entries[2 * slot + 1] === location) return { table, slot };
    }
    return undefined;
  }

  /** Takes the record at a location out of the index. @returns false if the index does not point at it */
  unlist(location: number): boolean {
    const entry = this.entryOf(this.wordsAt(location)[wordOf(location) + keyHashWord]!, location);
    if (entry !== undefined) this.index.remove(entry.table, entry.slot);
    return entry !== undefined;
  }

  /** Frees the index's room for the entries that were removed from a partition. */
  shrink(partition: number): void {
    this.index.shrink(hashesOfPartition(partition, this.partitions));
  }

  protected search(hash: number, key: Int32Array, keyStart: number, keyBytes: number): number {
    const table = this.index.tableOf(hash);
    const entries = table.words;
    let slot = table.firstOf(hash);
    for (;;) {
      const location = entries[2 * slot + 1]!;
      if (location === 0 || entries[2 * slot] !== hash) return 0;
      const { words } = this.segments[slotOf(location)]!;
      const record = wordOf(location);
      if (
        keyBytesAt(words, record) === keyBytes &&
        sameKey(words, record + headerWords(flagsAt(words, record)), key, keyStart, keyBytes)
      ) {
        this.foundTable = table;
        this.foundSlot = slot;
        return location;
      }
      slot += 1;
    }
  }

  /**
   * Returns a negative number if the record loses to the stored one. If the stamps are equal,
   * the larger bytes win.
   */
  protected compare(words: Int32Array, record: number, present: number): number {
    return this.compareStamps(words, record, present) || this.compareBytes(words, record, present);
  }

  protected compareStamps(words: Int32Array, record: number, present: number): number {
    const other = this.wordsAt(present);
    const at = wordOf(present);
    return (
      compareUnsigned(words[record + timestampHighWord]!, other[at + timestampHighWord]!) ||
      compareUnsigned(words[record + timestampLowWord]!, other[at + timestampLowWord]!) ||
      compareUnsigned(words[record + nodeWord]!, other[at + nodeWord]!)
    );
  }

  protected compareBytes(words: Int32Array, record: number, present: number): number {
    const other = this.wordsAt(present);
    const at = wordOf(present);
    // A remainder is equal to its whole record.
    const bytesOf = isRemainderAt(words, record) || isRemainderAt(other, at) ? identityOf : bytesAt;
    return compareBytes(bytesOf(words, record), bytesOf(other, at));
  }
}

function identityOf(words: Int32Array, record: number): Uint8Array {
  return identityAt(bytesAt(words, record), 0);
}

function bytesAt(words: Int32Array, record: number): Uint8Array {
  return new Uint8Array(words.buffer, words.byteOffset + (record << 2), lengthAt(words, record));
}

function compareUnsigned(a: number, b: number): number {
  return a === b ? 0 : a >>> 0 < b >>> 0 ? -1 : 1;
}
