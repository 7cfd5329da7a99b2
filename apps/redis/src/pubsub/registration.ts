/**
 * Tells other gateways how many subscribers each topic of a feed has. The topics lie in pages, so that a change rewrites few of them. An
 * index lists the revisions of the pages, and is the heartbeat: pages count only while their index exists.
 */
import { isKvError, type KvError } from '@kv/client';

import { Page, type Topic } from '../commands/topics.js';
import {
  answerWithinMs,
  checkIntervalMs,
  heartbeatMs,
  indexTtlMs,
  pageBytesMax,
  pageTtlMs,
} from '../limits.js';
import type { Client } from '../ports.js';
import { isPassing } from '../store/failures.js';
import type { Context } from './context.js';
import { valueOf } from './hidden-keys.js';
import { deferred, type Deferred } from './waiting.js';

export class Registration {
  readonly pages: Page[] = [];
  readonly #client: Client;
  readonly #owner: string;
  readonly #context: Context;
  readonly #onRefusal: (error: unknown) => void;
  readonly #pageOf = new Map<Topic, Page>();
  /** The revision that the cluster has of each page. A page without an entry is written again. */
  readonly #storedRevisions = new Map<Page, number>();
  /** Settles when the changes so far are stored. It is `undefined` if there are none. */
  #changes: Deferred | undefined;
  #writing: Promise<void> | undefined;
  #heartbeatDueAtMs = Infinity;
  #pagesDueAtMs = -Infinity;
  #isClosed = false;

  /** @param onRefusal gets the errors that trying again at once would not mend */
  constructor(client: Client, owner: string, context: Context, onRefusal: (error: unknown) => void) {
    this.#client = client;
    this.#owner = owner;
    this.#context = context;
    this.#onRefusal = onRefusal;
  }

  set(topic: Topic, count: number): void {
    const page = this.#pageOf.get(topic) ?? this.#pageWithRoom();
    page.set(topic, count);
    if (count === 0) this.#pageOf.delete(topic);
    else this.#pageOf.set(topic, page);
    void this.stored();
  }

  /** Resolves once the cluster has the present counts. It waits through an outage, and rejects if the cluster refuses them. */
  stored(): Promise<void> {
    this.#changes ??= deferred();
    this.#writing ??= this.#writeChanges();
    return this.#changes.promise;
  }

  sweep(monotonicMs: number): void {
    if (monotonicMs >= this.#heartbeatDueAtMs && this.#writing === undefined) void this.stored();
  }

  /** Deletes the keys. If that fails, they expire. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
    const { keys } = this.#context;
    const all = [keys.index(this.#owner), ...this.pages.map((_, number) => keys.page(this.#owner, number))];
    const options = { previous: false, timeoutMs: answerWithinMs };
    await Promise.allSettled(all.map((key) => this.#client.delete(key, options)));
  }

  #pageWithRoom(): Page {
    const page = this.pages.find(({ bytes }) => bytes < pageBytesMax);
    return page ?? this.pages[this.pages.push(new Page()) - 1]!;
  }

  async #writeChanges(): Promise<void> {
    const { clock } = this.#context;
    // The other changes of this turn join the first write.
    await Promise.resolve();
    while (this.#changes !== undefined && !this.#isClosed) {
      const changes = this.#changes;
      this.#changes = undefined;
      try {
        await this.#write();
        this.#heartbeatDueAtMs = clock.monotonicMs() + heartbeatMs;
        changes.resolve();
      } catch (error) {
        this.#heartbeatDueAtMs = clock.monotonicMs() + checkIntervalMs;
        if (isKvError(error) && this.#mayPass(error)) {
          changes.resolve((this.#changes ??= deferred()).promise);
          break;
        }
        changes.reject(error);
        this.#onRefusal(error);
      }
    }
    this.#writing = undefined;
  }

  /** A client does not subscribe again after an error, so a full disk and a damaged partition count as an outage. */
  #mayPass(error: KvError): boolean {
    if (error.code === 'memory-full') return this.#context.waitsForRoom;
    return isPassing(error) || error.code === 'disk-full' || error.code === 'corrupt';
  }

  /** The index and the pages are written side by side. A reader that finds an older page than the index lists fetches it again next time. */
  async #write(): Promise<void> {
    const { clock, keys } = this.#context;
    const put = (key: Buffer, items: readonly string[], ttlMs: number, previous: boolean) =>
      this.#client.put(key, valueOf(items), { ttlMs, previous, timeoutMs: answerWithinMs });
    if (clock.monotonicMs() >= this.#pagesDueAtMs) {
      this.#pagesDueAtMs = clock.monotonicMs() + pageTtlMs / 2;
      this.#storedRevisions.clear();
    }
    const isFirst = this.#heartbeatDueAtMs === Infinity;
    const writeIndex = async (): Promise<void> => {
      const revisions = this.pages.map(({ revision }) => String(revision));
      const { previous } = await put(keys.index(this.#owner), revisions, indexTtlMs, true);
      // Whatever has removed the index may have removed the pages too.
      if (previous === undefined && !isFirst) this.#pagesDueAtMs = -Infinity;
    };
    const writePage = async (page: Page, number: number): Promise<void> => {
      const { revision } = page;
      if (this.#storedRevisions.get(page) === revision) return;
      await put(keys.page(this.#owner, number), page.toItems(), pageTtlMs, false);
      this.#storedRevisions.set(page, revision);
    };
    // All writes must have ended before the next ones begin, or an older page could overwrite a newer one.
    const results = await Promise.allSettled([writeIndex(), ...this.pages.map(writePage)]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
