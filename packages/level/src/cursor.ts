import type { Entries } from '@kv/storage';

import { inLevelTerms, LevelError } from './errors.js';
import { type LevelRange, type Range, rangeFrom, rangeOf } from './range.js';
import type { KvSnapshot } from './snapshot.js';
import type { Store, StoreView } from './store.js';

/** The options that abstract-level passes to an iterator and that the cursor uses. */
export interface CursorOptions extends LevelRange {
  readonly snapshot?: KvSnapshot | null | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A position in a view. The iterators over entries, keys and values are all built on it. */
export class Cursor<Item> {
  readonly #view: StoreView;
  /** The view is closed with the cursor, unless it belongs to a snapshot. */
  readonly #ownsView: boolean;
  readonly #range: Range;
  /** The part of the range that is read since the last seek, or undefined if nothing is to be read. */
  #left: Range | undefined;
  readonly #signal: AbortSignal | undefined;
  readonly #itemsOf: (view: StoreView, range: Range) => Entries<Item>;
  #items: AsyncIterator<Item> | undefined;

  /** @param itemsOf lists the entries, keys or values of a range */
  constructor(
    store: Store,
    options: CursorOptions,
    itemsOf: (view: StoreView, range: Range) => Entries<Item>,
  ) {
    const snapshot = options.snapshot ?? undefined;
    this.#ownsView = snapshot === undefined;
    this.#view = snapshot?.view ?? store.view();
    this.#range = rangeOf(options);
    // A caller in JavaScript may pass null.
    this.#signal = options.signal ?? undefined;
    this.#itemsOf = itemsOf;
    this.#left = this.#range;
  }

  /** Reads `size` items, or fewer at the end. The store yields to the event loop from time to time. */
  read(size: number): Promise<Item[]> {
    return inLevelTerms(() => this.#read(size));
  }

  async #read(size: number): Promise<Item[]> {
    // Wait a moment, so that an abort right after the call is noticed.
    if (this.#signal !== undefined) await Promise.resolve();
    this.#throwIfAborted();
    const items: Item[] = [];
    if (this.#left === undefined) return items;
    // Start iterating only now: abstract-level also creates iterators for closed snapshots, and
    // refuses to read them.
    const from = (this.#items ??= this.#itemsOf(this.#view, this.#left)[Symbol.asyncIterator]());
    while (items.length < size) {
      const next = await from.next();
      this.#throwIfAborted();
      if (next.done === true) break;
      items.push(next.value);
    }
    return items;
  }

  seek(target: Uint8Array): void {
    this.#goTo(rangeFrom(this.#range, target));
  }

  close(): void {
    this.#goTo(undefined);
    if (this.#ownsView) this.#view.close();
  }

  #goTo(range: Range | undefined): void {
    void this.#items?.return?.();
    this.#items = undefined;
    this.#left = range;
  }

  #throwIfAborted(): void {
    if (this.#signal?.aborted === true) throw new LevelError('LEVEL_ABORTED', 'Operation has been aborted');
  }
}
