import type { RangePage, RangePageBounds } from './engine.js';
import type { LogPosition } from '../log/log-position.js';
import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import { KeyList } from '../memory/records/key-list.js';
import type { KeyOrders } from '../memory/key-order/key-orders.js';
import type { KeyRange } from '../memory/key-order/key-range.js';
import { KeySearch } from '../memory/key-order/key-search.js';
import { hasIntentAt, lengthAt } from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Timers } from '../ports.js';
import { encodeRecord } from '../record/encode-record.js';

export interface RangePagesParts {
  readonly memory: SegmentedMemory;
  readonly orders: KeyOrders;
  readonly timers: Timers;
}

/**
 * Reads pages of records in key order. The keys are sorted on the first request, which takes a second per
 * million keys. A request for a few keys does not wait for that.
 */
export class RangePages {
  readonly #parts: RangePagesParts;
  readonly #keys = new KeyList();
  #preparing: Promise<void> | undefined;
  #isStopped = false;

  constructor(parts: RangePagesParts) {
    this.#parts = parts;
  }

  async read(range: KeyRange, bounds: RangePageBounds): Promise<RangePage | undefined> {
    const { memory, orders } = this.#parts;
    if (!orders.isWholeReady) {
      const search = new KeySearch(memory, range);
      await this.#inTurns(() => search.search());
      if (search.isInVain && bounds.isFew === true) return undefined;
      const found = search.isInVain ? undefined : this.#pageOf(search.found(), bounds);
      if (found?.more === false && bounds.isAlone === true) return found;
      const prepared = this.#prepare();
      // The sort may have no waiter. A caller that does wait still gets the error.
      prepared.catch(() => undefined);
      if (found !== undefined) return found;
      await prepared;
    }
    return this.#pageOf(range.in(orders.whole().keys(), undefined), bounds);
  }

  /** Abandons any sort or search in progress. */
  stop(): void {
    this.#isStopped = true;
  }

  #prepare(): Promise<void> {
    this.#preparing ??= this.#inTurns(() => this.#parts.orders.whole().prepare()).finally(() => {
      this.#preparing = undefined;
    });
    return this.#preparing;
  }

  /** Runs one slice per turn of the event loop, until it returns true. */
  async #inTurns(slice: () => boolean): Promise<void> {
    const { timers } = this.#parts;
    while (!this.#isStopped && !slice()) {
      await new Promise<void>((resolve) => {
        timers.nextTurn(resolve);
      });
    }
  }

  /** Looks keys up in groups, so that their cache misses overlap. */
  #pageOf(keys: Iterable<Uint8Array>, bounds: RangePageBounds): RangePage {
    const { memory } = this.#parts;
    const page = new PageBuilder(memory, bounds);
    const list = this.#keys;
    const iterator = keys[Symbol.iterator]();
    for (let next = iterator.next(); next.done !== true;) {
      const wanted = Math.min(fetchedAhead, bounds.recordsMax - page.count);
      if (wanted <= 0) return page.build({ more: true });
      list.clear();
      let count = 0;
      for (; count < wanted && next.done !== true; count += 1, next = iterator.next()) {
        memory.loadKey(next.value);
        list.add(memory.key);
        memory.ahead.add(memory.key.hash);
      }
      memory.ahead.fetch();
      for (let index = 0; index < count; index += 1) {
        list.restore(index, memory.key);
        if (!page.add(memory.findLoaded())) return page.build({ more: true });
      }
    }
    return page.build({ more: false });
  }
}

/** Collects the locations of records, and copies them once their total size is known. */
class PageBuilder {
  readonly #memory: SegmentedMemory;
  readonly #bytesMax: number;
  readonly #omitValues: boolean;
  readonly #locations: number[] = [];
  /** Holds, by location, the copies without a value that replace records with large values. */
  readonly #emptied = new Map<number, Uint8Array>();
  #bytes = 0;
  #position = 0;
  /** The prefetched words end up here, or the compiler would remove the loads. */
  #touched = 0;

  constructor(memory: SegmentedMemory, { bytesMax, omitValues = false }: RangePageBounds) {
    this.#memory = memory;
    this.#omitValues = omitValues;
    this.#bytesMax = bytesMax;
  }

  get count(): number {
    return this.#locations.length;
  }

  /** @returns false if the record does not fit; the first one always fits */
  add(location: number): boolean {
    if (location === 0) return true;
    const isEmptied = this.#omitValues && this.#isWorthEmptying(location);
    const length = isEmptied ? this.#empty(location) : this.#memory.lengthAt(location);
    if (this.#bytes + length > this.#bytesMax && this.count > 0) return false;
    this.#bytes += length;
    this.#locations.push(location);
    const position = this.#memory.positionAt(location);
    if (position > this.#position) this.#position = position;
    return true;
  }

  build({ more }: { readonly more: boolean }): RangePage {
    const words = new Int32Array(this.#bytes >>> 2);
    let at = 0;
    for (let start = 0; start < this.count; start += fetchedAhead) {
      const end = Math.min(start + fetchedAhead, this.count);
      this.#touch(start, end);
      for (let index = start; index < end; index += 1) at = this.#copy(this.#locations[index]!, words, at);
    }
    const records = new Uint8Array(words.buffer);
    return { records, count: this.count, more, position: this.#position as LogPosition };
  }

  /** An intent stays whole, because only its value tells whether the key exists. */
  #isWorthEmptying(location: number): boolean {
    const memory = this.#memory;
    return (
      memory.valueBytesAt(location) > keptValueBytesMax &&
      !hasIntentAt(memory.wordsAt(location), wordOf(location))
    );
  }

  /** @returns the length of the record without its value */
  #empty(location: number): number {
    const { key, version, stamp, expiresAtMs } = this.#memory.viewAt(location);
    const record = encodeRecord({ key, value: noBytes, version, stamp, expiresAtMs });
    this.#emptied.set(location, record);
    return record.length;
  }

  /** Prefetches the middle and the end of each record before the first one is copied. */
  #touch(start: number, end: number): void {
    let sum = 0;
    for (let index = start; index < end; index += 1) {
      const words = this.#memory.wordsAt(this.#locations[index]!);
      const record = wordOf(this.#locations[index]!);
      const last = record + (lengthAt(words, record) >>> 2) - 1;
      sum ^= words[last]! ^ words[(record + last) >>> 1]!;
    }
    this.#touched ^= sum;
  }

  /** @returns the word offset for the next record */
  #copy(location: number, into: Int32Array, at: number): number {
    const emptied = this.#omitValues ? this.#emptied.get(location) : undefined;
    if (emptied !== undefined) {
      new Uint8Array(into.buffer).set(emptied, 4 * at);
      return at + (emptied.length >>> 2);
    }
    const from = this.#memory.wordsAt(location);
    const record = wordOf(location);
    // Records are whole words. For a short one, a loop is faster than a call to `set`.
    const length = lengthAt(from, record) >>> 2;
    if (length > wordsCopiedInLoop) into.set(from.subarray(record, record + length), at);
    else for (let word = 0; word < length; word += 1) into[at + word] = from[record + word]!;
    return at + length;
  }
}

const wordsCopiedInLoop = 128;

/** Copying and sending a value of this many bytes costs about as much as encoding its record anew. */
const keptValueBytesMax = 512;

const noBytes = new Uint8Array(0);
