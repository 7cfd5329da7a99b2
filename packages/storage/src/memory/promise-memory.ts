import type { Version } from '@kv/hlc';

import { partitionOfHash } from '../record/record.js';
import type { HashRange } from './index/hash-range.js';
import { locationsIn } from './index/locations-in.js';
import type { KeyObserver } from './key-observers.js';
import { KeyOrders } from './key-order/key-orders.js';
import { ReadableMemory } from './readable-memory.js';
import { keyHashWord, lengthAt, stampAt } from './records/record-words.js';
import { locationOf, type Segment, wordOf } from './records/segment.js';

/**
 * The highest promise of each key. Promises lie in the records' segments, so the log and the cleaner treat both alike. They have
 * an index of their own, so nothing that looks for records meets one.
 *
 * A promise is *open* while it is above its key's record, or the key has none. Nearly all are open for a moment only, and are
 * then kept until their partition is purged. So a second, small index lists the open ones. To keep that list, this observes the
 * records, but only while there are promises.
 */
export class PromiseMemory extends ReadableMemory implements KeyObserver {
  readonly orders = new KeyOrders(this);
  readonly #records: ReadableMemory;
  readonly #open: ReadableMemory;
  /** Holds the number of promises in each partition. */
  readonly #sizes: Uint32Array;
  #liveBytes = 0;

  constructor(records: ReadableMemory) {
    const { partitions, space } = records;
    super(partitions, { space });
    this.#records = records;
    this.#open = new ReadableMemory(partitions, { space });
    this.#sizes = new Uint32Array(partitions);
  }

  get size(): number {
    return this.index.entries;
  }

  sizeOf(partition: number): number {
    return this.#sizes[partition] ?? 0;
  }

  get liveBytes(): number {
    return this.#liveBytes;
  }

  get indexBytes(): number {
    return this.index.tableBytes + this.#open.index.tableBytes;
  }

  /** The locations of the open promises. */
  openIn(range: HashRange): number[] {
    return this.#open.index.entries === 0 ? [] : locationsIn(this.#open, range, Infinity).locations;
  }

  /** The promise of a record's key, if the record is below it. */
  ballotAbove(words: Int32Array, record: number): Version | undefined {
    const location = this.findSame(words, record);
    if (location === 0 || this.compareStamps(words, record, location) >= 0) return undefined;
    return stampAt(this.wordsAt(location), wordOf(location));
  }

  /** Keeps the promise at `offset` if it is above its key's current one, and returns whether it did. */
  raise(segment: Segment, offset: number): boolean {
    const { words } = segment;
    const promise = offset >>> 2;
    const present = this.findSame(words, promise);
    if (present !== 0 && this.compareStamps(words, promise, present) <= 0) return false;
    const hash = words[promise + keyHashWord]!;
    const location = locationOf(segment, offset);
    if (this.size === 0) this.#records.observers.add(this);
    if (present === 0) this.index.insert(hash, location);
    else {
      this.index.move(hash, present, location);
      this.#retire(present);
    }
    this.#count(location, 1);
    const record = this.#records.findSame(words, promise);
    if (record === 0 || this.compareStamps(words, promise, record) > 0)
      this.#open.index.insert(hash, location);
    this.observers.tell(present, location);
    return true;
  }

  forget(location: number): void {
    if (!this.unlist(location)) return;
    this.#retire(location);
    if (this.size === 0) this.#records.observers.remove(this);
    this.observers.tell(location, 0);
  }

  /**
   * Points the indexes at the cleaner's copy of a promise. Returns false if the promise is no longer kept.
   */
  move(hash: number, from: number, to: number): boolean {
    this.#open.index.move(hash, from, to);
    return this.index.move(hash, from, to);
  }

  override shrink(partition: number): void {
    super.shrink(partition);
    this.#open.shrink(partition);
    this.orders.release(partition);
  }

  /** Updates the open promises after a key's record has changed. */
  changed(previous: number, next: number): void {
    if (next === 0) this.#reopen(this.wordsAt(previous), wordOf(previous));
    else if (this.#open.index.entries > 0) this.#settle(this.wordsAt(next), wordOf(next));
  }

  /** Closes the key's open promise, unless it is above the new record. */
  #settle(words: Int32Array, record: number): void {
    const location = this.#open.findSame(words, record);
    if (location !== 0 && this.compareStamps(words, record, location) >= 0) this.#open.unlist(location);
  }

  /** Reopens a promise that the removed record had closed. */
  #reopen(words: Int32Array, record: number): void {
    const location = this.findSame(words, record);
    if (location === 0 || this.compareStamps(words, record, location) < 0) return;
    this.#open.index.insert(words[record + keyHashWord]!, location);
  }

  #retire(location: number): void {
    this.#open.unlist(location);
    this.segmentAt(location).markDead(wordOf(location) << 2);
    this.#count(location, -1);
  }

  #count(location: number, sign: 1 | -1): void {
    const segment = this.segmentAt(location);
    const bytes = sign * lengthAt(segment.words, wordOf(location));
    segment.liveBytes += bytes;
    this.#liveBytes += bytes;
    this.#sizes[partitionOfHash(segment.words[wordOf(location) + keyHashWord]!, this.partitions)]! += sign;
  }
}
