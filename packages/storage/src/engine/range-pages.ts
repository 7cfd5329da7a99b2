import type { LogPosition, RangePage, RangePageBounds } from './engine.js';
import { fetchedAhead } from '../memory/fetch-ahead.js';
import { KeyList } from '../memory/key-list.js';
import type { KeyOrders } from '../memory/key-orders.js';
import type { KeyRange } from '../memory/key-range.js';
import { KeySearch } from '../memory/key-search.js';
import { lengthAt } from '../memory/record-words.js';
import { wordOf } from '../memory/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Timers } from '../ports.js';
import { encodeRecord } from '../record/encode-record.js';

export interface RangePagesParts {
  readonly memory: SegmentedMemory;
  readonly orders: KeyOrders;
  readonly timers: Timers;
}

/**
 * Pages of all records in the order of their keys. The order is made when somebody asks first, which takes a second for each
 * million keys; whoever wants a few of them does not wait for that.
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
      // Nobody may wait for it; whoever does is told.
      prepared.catch(() => undefined);
      if (found !== undefined) return found;
      await prepared;
    }
    return this.#pageOf(range.in(orders.whole().keys(), undefined), bounds);
  }

  /** What is being prepared is left as it is. */
  stop(): void {
    this.#isStopped = true;
  }

  #prepare(): Promise<void> {
    this.#preparing ??= this.#inTurns(() => this.#parts.orders.whole().prepare()).finally(() => {
      this.#preparing = undefined;
    });
    return this.#preparing;
  }

  /** A slice in each turn, until it says that it was the last. */
  async #inTurns(slice: () => boolean): Promise<void> {
    const { timers } = this.#parts;
    while (!this.#isStopped && !slice()) {
      await new Promise<void>((resolve) => {
        timers.nextTurn(resolve);
      });
    }
  }

  /** Keys are looked up some at a time, so that their waits for the memory become one. */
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

/** Takes the places of records, and copies them once it is known how many bytes they have. */
class PageBuilder {
  readonly #memory: SegmentedMemory;
  readonly #bytesMax: number;
  readonly #omitValues: boolean;
  readonly #locations: number[] = [];
  /** By location, what is given in the place of a record with a large value. */
  readonly #emptied = new Map<number, Uint8Array>();
  #bytes = 0;
  #position = 0;
  /** Without a use, a load would be left out. */
  #touched = 0;

  constructor(memory: SegmentedMemory, { bytesMax, omitValues = false }: RangePageBounds) {
    this.#memory = memory;
    this.#omitValues = omitValues;
    this.#bytesMax = bytesMax;
  }

  get count(): number {
    return this.#locations.length;
  }

  /** @returns false if it does not fit; the first one always does */
  add(location: number): boolean {
    if (location === 0) return true;
    const isEmptied = this.#omitValues && this.#memory.valueBytesAt(location) > keptValueBytesMax;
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

  /** @returns the length of the record without its value */
  #empty(location: number): number {
    const { key, version, stamp, expiresAtMs } = this.#memory.viewAt(location);
    const record = encodeRecord({ key, value: noBytes, version, stamp, expiresAtMs });
    this.#emptied.set(location, record);
    return record.length;
  }

  /** Has the processor load the ends of records, too, before the first of them is copied. */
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

  /** @returns where the next one goes */
  #copy(location: number, into: Int32Array, at: number): number {
    const emptied = this.#omitValues ? this.#emptied.get(location) : undefined;
    if (emptied !== undefined) {
      new Uint8Array(into.buffer).set(emptied, 4 * at);
      return at + (emptied.length >>> 2);
    }
    const from = this.#memory.wordsAt(location);
    const record = wordOf(location);
    // Records are whole words, and of a short one a loop makes a copy before a call has begun.
    const length = lengthAt(from, record) >>> 2;
    if (length > wordsCopiedInLoop) into.set(from.subarray(record, record + length), at);
    else for (let word = 0; word < length; word += 1) into[at + word] = from[record + word]!;
    return at + length;
  }
}

const wordsCopiedInLoop = 128;

/** Copying and sending a value of so many bytes costs about as much as encoding its record anew. */
const keptValueBytesMax = 512;

const noBytes = new Uint8Array(0);
