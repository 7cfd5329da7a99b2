/**
 * The pub/sub of one gateway, which needs nothing of the nodes but keys and watches.
 *
 *     PUBLISH ──▶ publisher.ts ──▶ batches ──▶ feed.ts ──▶ sequencer.ts ──▶ parts.ts ──▶ subscriber.ts
 *     SUBSCRIBE ──▶ registration.ts ──▶ index and pages ──▶ remote-counts.ts ──▶ PUBSUB, and the reply of PUBLISH
 *
 * Every call to the cluster uses the client of the connection's user, so the cluster decides the rights. Nothing runs until it is needed.
 */
import { isKvError, type NodeStatus } from '@kv/client';

import type { RenewableTurn } from '../commands/step.js';
import type { Message, Page, Topic } from '../commands/topics.js';
import { checkIntervalMs, outageMs } from '../limits.js';
import type { Client } from '../ports.js';
import { CommandError, refusal } from '../resp/errors.js';
import { asBytes, type ErrorReply } from '../resp/reply.js';
import { Census } from './census.js';
import type { Context } from './context.js';
import { DamageLog } from './damage-log.js';
import { Feed } from './feed.js';
import { Publisher } from './publisher.js';
import { RemoteCounts } from './remote-counts.js';
import { isDoneWithin } from './waiting.js';

export class Pubsub {
  readonly census = new Census();
  readonly #context: Context;
  readonly #publisher: Publisher;
  readonly #damage: DamageLog;
  readonly #feeds = new Map<Client, Feed>();
  readonly #remoteCounts = new WeakMap<Client, RemoteCounts>();
  /** Says for each user whether the cluster has allowed the last write of a hidden key. */
  readonly #mayWrite = new WeakMap<Client, boolean>();
  readonly #cleanups = new Set<Promise<void>>();
  #feedsEver = 0;
  #isClosed = false;
  /** The latest report of a node that may evict hidden keys. */
  #eviction: { readonly node: string; readonly prefix: string; readonly heardAtMs: number } | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#damage = new DamageLog(context.log);
    this.#publisher = new Publisher(context, {
      onDenied: (client) => this.#mayWrite.set(client, false),
      onAcknowledged: () => this.#feeds.forEach((feed) => feed.noteAcknowledgement()),
    });
  }

  /** Takes the status that a node has sent when the gateway compared its clock. */
  noteStatus({ id, eviction }: NodeStatus): void {
    const { clock, keys } = this.#context;
    const prefix = eviction?.prefixes.find(
      (each) => keys.prefix.startsWith(each) || each.startsWith(keys.prefix),
    );
    if (prefix !== undefined) this.#eviction = { node: id, prefix, heardAtMs: clock.monotonicMs() };
  }

  /** @throws CommandError if messages could be evicted before they are delivered */
  checkEviction(): void {
    const { clock, keys } = this.#context;
    if (this.#eviction === undefined || clock.monotonicMs() - this.#eviction.heardAtMs > outageMs) return;
    const { node, prefix } = this.#eviction;
    throw refusal(
      asBytes(
        `pub/sub keeps its messages under "${keys.prefix}", which node ${node} may evict because of --evict-prefix "${prefix}". ` +
          'Restart the nodes with a narrower prefix, which covers only the keys of your cache',
      ),
    );
  }

  /** Returns what must be done before a user publishes, if anything: learn the cluster's time, check the right, and count subscribers. */
  preparePublishing(client: Client): ((timeLeftMs: () => number) => Promise<unknown>) | undefined {
    const { keys, offset } = this.#context;
    if (this.#mayWrite.get(client) === true && offset.isKnown) {
      const counting = this.#remoteCountsOf(client).refresh();
      return counting && (() => counting);
    }
    return async (timeLeftMs) => {
      try {
        await client.delete(keys.probe, { previous: false, timeoutMs: timeLeftMs() });
        this.#mayWrite.set(client, true);
      } catch (error) {
        if (!isDenial(error)) throw error;
        this.#mayWrite.set(client, false);
        return;
      }
      await Promise.all([offset.learn(client, timeLeftMs), this.#remoteCountsOf(client).refresh()]);
    };
  }

  /** @throws CommandError with this code if the user is known to lack the right */
  checkPublishing(client: Client, code: 'NOPERM' | 'REFUSED'): void {
    if (this.#mayWrite.get(client) === false)
      throw this.#denial(code, 'publishing needs the permission write');
    this.checkEviction();
  }

  publish(
    client: Client,
    messages: readonly Message[],
    turn: RenewableTurn,
  ): Promise<ErrorReply | undefined> {
    return this.#publisher.publish(client, messages, turn);
  }

  /** Counts the receivers of a message, as far as they are known. */
  receiversOf(client: Client, topic: Topic): number {
    let sum = 0;
    for (const page of this.pagesOf(client)) {
      sum += page.counts.get(topic) ?? 0;
      for (const pattern of page.patternsOf(topic)) sum += page.counts.get(pattern)!;
    }
    return sum;
  }

  /** Returns the present pages of this gateway, and those of the others as the user has last read them. */
  pagesOf(client: Client): Page[] {
    const pages = [...this.#remoteCountsOf(client).pages];
    for (const feed of this.#feeds.values()) pages.push(...feed.pages);
    return pages;
  }

  /** Brings `pagesOf` up to date. @throws CommandError, KvError */
  async readCounts(client: Client): Promise<void> {
    await this.#remoteCountsOf(client)
      .read()
      .catch((error: unknown) => {
        throw isDenial(error) ? this.#denial('NOPERM', 'PUBSUB needs the permission read') : error;
      });
  }

  /** Does what `checkEviction` does, once the nodes' settings are known. @throws CommandError */
  async checkEvictionAnew(client: Client, timeLeftMs: () => number): Promise<void> {
    await this.#context.offset.learn(client, timeLeftMs).catch(() => undefined);
    this.checkEviction();
  }

  feedOf(client: Client): Feed {
    const open = this.#feeds.get(client);
    if (open !== undefined) return open;
    const feed = new Feed(client, this.#context, {
      owner: `${this.#context.gateway}/${++this.#feedsEver}`,
      lastNumber: this.#publisher.lastNumber,
      census: this.census,
      damage: this.#damage,
      onEnd: (cleanup) => {
        this.#feeds.delete(client);
        this.#cleanups.add(cleanup);
        void cleanup.then(() => this.#cleanups.delete(cleanup));
      },
    });
    this.#feeds.set(client, feed);
    if (this.#isClosed) feed.close();
    return feed;
  }

  /** Names the missing rights, if those are why a subscription has failed. */
  explained(error: unknown): unknown {
    return isDenial(error)
      ? this.#denial('NOPERM', 'subscribing needs the permissions read and write')
      : error;
  }

  sweep(monotonicMs: number): void {
    this.#publisher.sweep(monotonicMs, { isStopping: this.#isClosed });
    for (const feed of this.#feeds.values()) feed.sweep(monotonicMs);
  }

  /** Ends the feeds, and waits briefly until their registrations are deleted. Publishing goes on. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const feed of this.#feeds.values()) feed.close();
    if (this.#cleanups.size > 0)
      await isDoneWithin(this.#context.timers, checkIntervalMs, Promise.all(this.#cleanups));
  }

  #remoteCountsOf(client: Client): RemoteCounts {
    if (!this.#remoteCounts.has(client))
      this.#remoteCounts.set(client, new RemoteCounts(client, this.#context));
    return this.#remoteCounts.get(client)!;
  }

  #denial(code: string, need: string): CommandError {
    return new CommandError(asBytes(`${code} ${need} on the prefix "${this.#context.keys.prefix}"`));
  }
}

function isDenial(error: unknown): boolean {
  return isKvError(error) && error.code === 'permission-denied';
}
