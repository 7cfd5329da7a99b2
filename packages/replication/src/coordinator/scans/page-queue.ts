/**
 * Bounds the pages of scans and ranges that a node fetches at once. A request of a few bytes can make several owners copy a megabyte
 * each, so the node's load shedder, which counts the bytes of requests, does not see this cost. Clients that wait are served in rotation.
 */
import type { DelayTimers } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { clientPagesMax, pagesMax } from '../../limits.js';

interface Client {
  pages: number;
  /** The callbacks that start this client's waiting pages, the oldest first. */
  readonly waiting: Set<() => void>;
}

export class PageQueue {
  /** The size of the values in the last page, which the next one is expected to have too. */
  lastBytes = 0;
  readonly #timers: DelayTimers;
  /** The clients that have pages in flight or waiting, in the order of their turns. */
  readonly #clients = new Map<object, Client>();
  #pages = 0;

  constructor({ timers }: { readonly timers: DelayTimers }) {
    this.#timers = timers;
  }

  /**
   * Fetches a page once there is room for it.
   * @throws KvError `overloaded` if there was none in time, `timeout` if the caller gave up
   */
  async run<Page>(
    id: object,
    { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal | undefined },
    fetch: () => Promise<Page>,
  ): Promise<Page> {
    const client = this.#clients.get(id) ?? { pages: 0, waiting: new Set() };
    this.#clients.set(id, client);
    const hasPlace = this.#take(client) || (await this.#wait(client, timeoutMs, signal));
    try {
      if (hasPlace) return await fetch();
      if (signal?.aborted === true)
        throw new KvError('timeout', 'the caller gave up', { cause: signal.reason });
      throw new KvError('overloaded', 'too many scans and ranges wait on this node');
    } finally {
      if (hasPlace) {
        client.pages -= 1;
        this.#pages -= 1;
      }
      if (client.pages === 0 && client.waiting.size === 0 && this.#clients.get(id) === client)
        this.#clients.delete(id);
      if (hasPlace) this.#startNext();
    }
  }

  #take(client: Client): boolean {
    if (this.#pages >= pagesMax || client.pages >= clientPagesMax) return false;
    client.pages += 1;
    this.#pages += 1;
    return true;
  }

  /** Resolves to whether the page got a place before the timeout or an abort. */
  #wait(client: Client, timeoutMs: number, signal: AbortSignal | undefined): Promise<boolean> {
    if (signal?.aborted === true) return Promise.resolve(false);
    return new Promise((resolve) => {
      const end = (hasPlace: boolean): void => {
        client.waiting.delete(start);
        cancelTimer();
        signal?.removeEventListener('abort', giveUp);
        resolve(hasPlace);
      };
      const start = (): void => end(true);
      const giveUp = (): void => end(false);
      const cancelTimer = this.#timers.after(timeoutMs, giveUp);
      signal?.addEventListener('abort', giveUp);
      client.waiting.add(start);
    });
  }

  #startNext(): void {
    for (const [id, client] of this.#clients) {
      const [start] = client.waiting;
      if (start === undefined || !this.#take(client)) continue;
      this.#clients.delete(id);
      this.#clients.set(id, client);
      start();
      return;
    }
  }
}
