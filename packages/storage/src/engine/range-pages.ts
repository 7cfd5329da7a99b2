import { KvError } from '@kv/errors';

import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import type { KeyOrders } from '../memory/key-order/key-orders.js';
import type { KeyRange } from '../memory/key-order/key-range.js';
import { KeySearch, searchKeys } from '../memory/key-order/key-search.js';
import type { Slices } from '../memory/key-order/walk-keys.js';
import { KeyList } from '../memory/records/key-list.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock, Timers } from '../ports.js';
import type { KeyOrderControl, RangePage, RangePageBounds } from './engine.js';
import { PageBuilder } from './page-builder.js';

export interface RangePagesParts {
  readonly memory: SegmentedMemory;
  readonly orders: KeyOrders;
  readonly clock: Clock;
  readonly timers: Timers;
}

interface WaitingRead {
  readonly range: KeyRange;
  readonly search: KeySearch;
  readonly bounds: RangePageBounds;
  readonly endsAtMs: number;
  readonly resolve: (page: RangePage | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** One walk serves this many searches at most, because its first slice may have to fill them all. */
const searchesPerWalkMax = 64;

/**
 * Reads pages of records in key order. The keys are sorted after the first request. A request for a few keys does not wait for that: it
 * is served by a search. However many requests wait, a turn of the event loop has one slice of their searches and one of the sort.
 */
export class RangePages implements KeyOrderControl {
  neededAtMs = 0;
  readonly #parts: RangePagesParts;
  readonly #keys = new KeyList();
  readonly #waiting = new Set<WaitingRead>();
  #walk: { readonly searches: readonly KeySearch[]; readonly slices: Slices } | undefined;
  #isSorting = false;
  #isTurnDue = false;
  #isStopped = false;

  constructor(parts: RangePagesParts) {
    this.#parts = parts;
  }

  async read(range: KeyRange, bounds: RangePageBounds): Promise<RangePage | undefined> {
    const { orders, clock } = this.#parts;
    if (orders.isWholeReady) return this.#sortedPage(range, bounds);
    const endsAtMs = clock.monotonicMs() + (bounds.waitMsMax ?? Infinity);
    // A retry joins the search that it has begun, so a walk may take longer than any one request.
    const own = new KeySearch(range);
    const search = this.#walk?.searches.find(({ name }) => name === own.name) ?? own;
    return new Promise((resolve, reject) => {
      this.#waiting.add({ range, search, bounds, endsAtMs, resolve, reject });
      this.#work();
    });
  }

  keep(isKept: boolean): void {
    this.#parts.orders.keepsWhole = isKept;
    this.#isSorting ||= isKept;
    this.#work();
  }

  /** Abandons any sort or search in progress. */
  stop(): void {
    this.#isStopped = true;
    this.#fail(new KvError('closed', 'the store was closed'));
  }

  #work(): void {
    const { orders, timers } = this.#parts;
    if (this.#isTurnDue || this.#isStopped || (this.#waiting.size === 0 && !this.#isSorting)) return;
    try {
      this.#search();
      if (this.#isSorting) this.#isSorting = !orders.whole().prepare();
      for (const read of this.#waiting) this.#endIfDue(read);
    } catch (error) {
      this.#fail(error);
    }
    if (!this.#isWalkWanted()) this.#walk = undefined;
    this.#isTurnDue = true;
    timers.nextTurn(() => {
      this.#isTurnDue = false;
      this.#work();
    });
  }

  /** Does one slice of the current walk. Reads that come meanwhile share the next one. */
  #search(): void {
    if (this.#walk === undefined) {
      const searches = this.#searching()
        .slice(0, searchesPerWalkMax)
        .map(({ search }) => search);
      if (searches.length === 0) return;
      this.#walk = { searches, slices: searchKeys(this.#parts.memory, searches) };
    }
    const { searches, slices } = this.#walk;
    if (slices.next().done !== true) return;
    this.#walk = undefined;
    for (const read of this.#searching().filter(({ search }) => searches.includes(search))) {
      const { range, search, bounds } = read;
      const page = this.#pageOf(range.in(search.found, undefined), bounds);
      if (page.more || bounds.isAlone !== true) this.#needOrder();
      this.#end(read, page);
    }
  }

  #searching(): WaitingRead[] {
    return [...this.#waiting].filter(({ search }) => !search.isInVain);
  }

  /** During the sort a walk goes on without a read, because reads that have run out of time come back. */
  #isWalkWanted(): boolean {
    const searches = this.#walk?.searches.filter(({ isInVain }) => !isInVain) ?? [];
    if (this.#isSorting) return searches.length > 0;
    return this.#searching().some(({ search }) => searches.includes(search));
  }

  #endIfDue(read: WaitingRead): void {
    const { orders, clock } = this.#parts;
    const { range, search, bounds, endsAtMs } = read;
    const isLate = clock.monotonicMs() >= endsAtMs;
    // The sort goes on after a read has run out of time, or no retry would ever get further.
    if (bounds.isFew !== true && (search.isInVain || isLate)) this.#needOrder();
    if (orders.isWholeReady) this.#end(read, this.#sortedPage(range, bounds));
    else if (isLate || bounds.signal?.aborted === true || (search.isInVain && bounds.isFew === true))
      this.#end(read, undefined);
  }

  #needOrder(): void {
    this.neededAtMs = this.#parts.clock.nowMs();
    this.#isSorting = !this.#parts.orders.isWholeReady;
  }

  #end(read: WaitingRead, page: RangePage | undefined): void {
    this.#waiting.delete(read);
    read.resolve(page);
  }

  #fail(error: unknown): void {
    this.#isSorting = false;
    for (const { reject } of this.#waiting) reject(error);
    this.#waiting.clear();
  }

  #sortedPage(range: KeyRange, bounds: RangePageBounds): RangePage {
    this.#needOrder();
    return this.#pageOf(range.in(this.#parts.orders.whole().keys(), undefined), bounds);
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
