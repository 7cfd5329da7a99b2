import type { RangeRequest, RangeResponse, ScanEntry } from '@kv/proto';

import type { Timers } from '../ports.js';

export interface EntriesOf<Item> {
  /** Undefined: no key can be in the range. */
  readonly request: RangeRequest | undefined;
  /** Infinity = all. */
  readonly limit: number;
  /** Asks until there is an answer; rejects once the client is closed. */
  readonly ask: (request: RangeRequest) => Promise<RangeResponse>;
  /** What the caller gets. @throws KvError */
  readonly item: (entry: ScanEntry) => Item;
  readonly timers: Timers;
}

/** Entries in the order of their keys, to be gone through once or more; each time begins anew. */
export function createEntries<Item>(of: EntriesOf<Item>): AsyncIterable<Item> {
  return { [Symbol.asyncIterator]: () => new EntryIterator(of) };
}

/** Not a generator, whose steps through the queue of promises would be most of what an entry costs. */
class EntryIterator<Item> implements AsyncIterableIterator<Item, undefined> {
  readonly #of: EntriesOf<Item>;
  #entries: readonly ScanEntry[] = [];
  #at = 0;
  /** For the next answer; undefined = there is none. */
  #request: RangeRequest | undefined;
  #left: number;
  #answers = 0;
  /** Which is on its way while this one is gone through. */
  #ahead: Promise<RangeResponse> | undefined;
  /** The last call that waits for an answer: others wait for it. */
  #waiting: Promise<unknown> | undefined;

  constructor(of: EntriesOf<Item>) {
    this.#of = of;
    this.#left = of.limit;
    this.#request = of.limit > 0 ? of.request : undefined;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<IteratorResult<Item, undefined>> {
    if (this.#waiting === undefined && this.#at < this.#entries.length) {
      return new Promise((resolve) => resolve(this.#take()));
    }
    const result = this.#nextAfter(this.#waiting);
    // One step, before the caller's: else its next call would wait too, and so would all later ones.
    const over = (): void => {
      if (this.#waiting === waiting) this.#waiting = undefined;
    };
    const waiting = result.then(over, over);
    this.#waiting = waiting;
    return result;
  }

  return(): Promise<{ done: true; value: undefined }> {
    this.#end();
    return Promise.resolve({ done: true, value: undefined });
  }

  async #nextAfter(waiting: Promise<unknown> | undefined): Promise<IteratorResult<Item, undefined>> {
    await waiting;
    while (this.#at === this.#entries.length && this.#request !== undefined) await this.#receive();
    return this.#take();
  }

  async #receive(): Promise<void> {
    const request = this.#request!;
    let answer: RangeResponse;
    try {
      answer = await (this.#ahead ?? this.#of.ask(request));
    } catch (error) {
      this.#end();
      throw error;
    }
    // The caller may have left meanwhile.
    if (this.#request === undefined) return;
    this.#ahead = undefined;
    this.#answers += 1;
    this.#entries = answer.entries;
    this.#at = 0;
    this.#left -= answer.entries.length;
    this.#request = this.#left > 0 ? restOf(request, answer, this.#left) : undefined;
    // Who wants a second answer will want a third.
    if (this.#request === undefined || this.#answers === 1) return;
    this.#ahead = this.#of.ask(this.#request);
    this.#ahead.catch(() => undefined);
    // The request leaves at the end of a turn, and the caller's loop may not let this one end.
    await new Promise<void>((resolve) => this.#of.timers.nextTurn(resolve));
  }

  #take(): IteratorResult<Item, undefined> {
    if (this.#at === this.#entries.length) return { done: true, value: undefined };
    const entry = this.#entries[this.#at]!;
    this.#at += 1;
    try {
      return { done: false, value: this.#of.item(entry) };
    } catch (error) {
      this.#end();
      throw error;
    }
  }

  #end(): void {
    this.#request = undefined;
    this.#ahead = undefined;
    this.#entries = [];
    this.#at = 0;
  }
}

/** The same range behind what was answered. */
function restOf(request: RangeRequest, { next }: RangeResponse, left: number): RangeRequest | undefined {
  if (next.length === 0) return undefined;
  // A copy: it is a window into the whole answer.
  const bound = Buffer.from(next);
  const rest = request.reverse ? { ...request, before: bound } : { ...request, from: bound };
  return { ...rest, limit: limitOf(left) };
}

/** As on the wire: 0 = as many as fit into an answer. */
export function limitOf(left: number): number {
  return left > 0xffff_ffff ? 0 : left;
}
