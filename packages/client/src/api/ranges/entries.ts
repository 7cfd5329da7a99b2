import { type FailedCall, nextTurn, withCall } from '@kv/arguments';
import type { RangeRequest, RangeResponse, ScanEntry } from '@kv/proto';

import type { Timers } from '../../ports.js';
import { named } from '../calls/caller.js';

export interface EntriesOf<Item> {
  /** The request for the first page, or `undefined` if no key can be in the range. */
  readonly request: RangeRequest | undefined;
  /** The most entries to return, or `Infinity` for all. */
  readonly limit: number;
  /** Fetches one page, with retries. Rejects once the client is closed. */
  readonly ask: (request: RangeRequest, isWanted?: () => boolean) => Promise<RangeResponse>;
  /** Returns whether the caller gets this entry. One that is left out does not count towards the limit. */
  readonly isListed: (entry: ScanEntry) => boolean;
  /** Turns an entry into what the caller gets. @throws KvError */
  readonly item: (entry: ScanEntry) => Item;
  readonly call: FailedCall;
  readonly timers: Timers;
}

/** This is not an async generator, because its extra promise steps would be most of the cost of an entry. */
export class EntryIterator<Item> implements AsyncIterableIterator<Item, undefined> {
  readonly #of: EntriesOf<Item>;
  #entries: readonly ScanEntry[] = [];
  #at = 0;
  /** The request for the next page, or `undefined` after the last. */
  #request: RangeRequest | undefined;
  #left: number;
  #answers = 0;
  /** The next page, which is prefetched while the caller reads the current one. */
  #ahead: Promise<RangeResponse> | undefined;
  /** The latest call of `next` that waits for a page. Later calls queue behind it. */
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
      return new Promise((resolve) => {
        try {
          resolve(this.#take());
        } catch (error) {
          throw withCall(error, this.#of.call);
        }
      });
    }
    const result = this.#nextAfter(this.#waiting);
    // This must run before the caller resumes. Otherwise its next call would queue too, and so would all later ones.
    const over = (): void => {
      if (this.#waiting === waiting) this.#waiting = undefined;
    };
    const waiting = result.then(over, over);
    this.#waiting = waiting;
    return named(result, this.#of.call);
  }

  return(): Promise<{ done: true; value: undefined }> {
    this.#end();
    return Promise.resolve({ done: true, value: undefined });
  }

  async #nextAfter(waiting: Promise<unknown> | undefined): Promise<IteratorResult<Item, undefined>> {
    // The first request begins before `next` returns, so that `needsDrain` sees it.
    if (waiting !== undefined) await waiting;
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
    // The caller may have ended the iteration meanwhile.
    if (this.#request === undefined) return;
    this.#ahead = undefined;
    this.#answers += 1;
    this.#entries = answer.entries.filter(this.#of.isListed);
    this.#at = 0;
    this.#left -= this.#entries.length;
    this.#request = this.#left > 0 ? restOf(request, answer, this.#left) : undefined;
    // Prefetching starts with the second page: a caller that wants a second will probably want a third.
    if (this.#request === undefined || this.#answers === 1) return;
    this.#ahead = this.#of.ask(this.#request, () => this.#request !== undefined);
    this.#ahead.catch(() => undefined);
    // The request is sent at the end of the turn, and the caller's loop might never yield to the event loop.
    await nextTurn(this.#of.timers);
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

/** Returns the request for the rest of the range after this page. */
function restOf(request: RangeRequest, { next }: RangeResponse, left: number): RangeRequest | undefined {
  if (next.length === 0) return undefined;
  // Copy the key, or it would keep the whole page in memory.
  const bound = Buffer.from(next);
  const rest = request.reverse ? { ...request, before: bound } : { ...request, from: bound };
  return { ...rest, limit: limitOf(left) };
}

/** Returns the limit in its wire form, where 0 means as many entries as fit into a page. */
export function limitOf(left: number): number {
  return left > 0xffff_ffff ? 0 : left;
}
