/** Reads the registrations of the other gateways. It lists their indexes, and fetches only the pages that have changed. */
import { Page } from '../commands/topics.js';
import { answerWithinMs, countLagMsMax, figuresWaitMs } from '../limits.js';
import type { Client } from '../ports.js';
import type { Context } from './context.js';
import { itemsOf } from './hidden-keys.js';
import { isDoneWithin } from './waiting.js';

export class RemoteCounts {
  readonly #client: Client;
  readonly #context: Context;
  #pages = new Map<string, Page>();
  /** The monotonic times at which the latest read began, and the latest one that has ended. */
  #beganAtMs = -Infinity;
  #currentAtMs = -Infinity;
  #running: Promise<unknown> | undefined;
  #next: Promise<void> | undefined;

  constructor(client: Client, context: Context) {
    this.#client = client;
    this.#context = context;
  }

  get pages(): Iterable<Page> {
    return this.#pages.values();
  }

  /** Brings `pages` up to date by a read that begins after this call. Callers share it. @throws KvError */
  read(): Promise<void> {
    if (this.#running !== undefined)
      return (this.#next ??= this.#running.then(() => {
        this.#next = undefined;
        return this.read();
      }));
    const beganAtMs = (this.#beganAtMs = this.#context.clock.monotonicMs());
    const reading = this.#fetch().finally(() => {
      this.#running = undefined;
      this.#currentAtMs = beganAtMs;
    });
    this.#running = reading.catch(() => undefined);
    return reading;
  }

  /**
   * Keeps `pages` recent for a publisher, and returns a promise if they are too old. It never fails and waits only briefly, because a count
   * must not keep a message from being written.
   */
  refresh(): Promise<unknown> | undefined {
    const { clock, timers } = this.#context;
    const monotonicMs = clock.monotonicMs();
    if (this.#running === undefined && monotonicMs - this.#beganAtMs >= countLagMsMax / 2)
      this.read().catch(() => undefined);
    const waitMs = this.#beganAtMs + figuresWaitMs - monotonicMs;
    if (monotonicMs - this.#currentAtMs <= countLagMsMax || waitMs <= 0) return undefined;
    return this.#running && isDoneWithin(timers, waitMs, this.#running);
  }

  async #fetch(): Promise<void> {
    const { gateway, keys } = this.#context;
    const options = { timeoutMs: answerWithinMs };
    const listed: { key: Buffer; revision: number }[] = [];
    for await (const [key, value] of this.#client.entries({ prefix: keys.indexes, ...options })) {
      const owner = keys.ownerOf(key);
      if (owner.startsWith(`${gateway}/`)) continue;
      for (const [number, revision] of itemsOf(value).entries())
        listed.push({ key: keys.page(owner, number), revision: Number(revision) });
    }
    const pages = new Map<string, Page>();
    const fetchPage = async ({ key, revision }: (typeof listed)[number]): Promise<void> => {
      let page = this.#pages.get(key.toString());
      if (page === undefined || page.revision < revision) {
        const entry = await this.#client.getEntry(key, options);
        page = entry && Page.fromItems(itemsOf(entry.value));
      }
      if (page !== undefined) pages.set(key.toString(), page);
    };
    await Promise.all(listed.map(fetchPage));
    this.#pages = pages;
  }
}
