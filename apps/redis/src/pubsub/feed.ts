/** A feed watches the batches with the token of one user, and delivers their messages to that user's subscribers at this gateway. */
import { isKvError, KvError, versionDate, type WatchEvent } from '@kv/client';

import { kindOf, kinds, type Message, nameOfTopic, type Page, type Topic } from '../commands/topics.js';
import type { Turn } from '../commands/turn.js';
import {
  batchTtlMs,
  clocksAgreeMs,
  deliverySliceMs,
  feedLingerMs,
  feedSilenceMsMax,
  subscribedBytesMax,
  wordOverheadBytes,
} from '../limits.js';
import type { Client } from '../ports.js';
import { CommandError, refusal } from '../resp/errors.js';
import { bulk, type Pushes } from '../resp/reply.js';
import { isOverdue } from '../store/job.js';
import type { Census } from './census.js';
import type { Context } from './context.js';
import type { DamageLog } from './damage-log.js';
import { itemsOf } from './hidden-keys.js';
import { Assembler } from './parts.js';
import { Registration } from './registration.js';
import { type Batch, Sequencer } from './sequencer.js';
import { type Deferred, deferred } from './waiting.js';

type PutEvent = Extract<WatchEvent<Uint8Array, Uint8Array>, { type: 'put' }>;

export interface Listener {
  push(message: Pushes): void;
  /** Called when the feed has ended, so that messages would be missed. */
  onEnd(): void;
}

export interface FeedOptions {
  /** Names the feed's registration. */
  readonly owner: string;
  /** The number of the last batch that this gateway has begun to write. The feed delivers all later ones. */
  readonly lastNumber: number;
  readonly census: Census;
  readonly damage: DamageLog;
  readonly onEnd: (cleanup: Promise<void>) => void;
}

export class Feed {
  readonly #context: Context;
  readonly #census: Census;
  readonly #damage: DamageLog;
  readonly #onEnd: FeedOptions['onEnd'];
  readonly #registration: Registration;
  readonly #sequencer: Sequencer;
  readonly #assembler = new Assembler();
  readonly #listeners = new Map<Topic, Set<Listener>>();
  readonly #synced = deferred();
  readonly #waiters = new Map<Deferred, Turn>();
  readonly #end = new AbortController();
  /** The batches that other gateways have written while this feed waited for its first mark, as they do at the end of an outage. */
  readonly #early: Batch[] = [];
  readonly #beganAtMs: number;
  #subscribedBytes = 0;
  #hasMark = false;
  /** The time that the last mark named, by the cluster's clock. */
  #markMs = Infinity;
  /** The monotonic time at which the last mark arrived. */
  #heardAtMs = Infinity;
  /** The monotonic time at which the last subscription ended. */
  #usedAtMs: number;

  constructor(client: Client, context: Context, { owner, lastNumber, census, damage, onEnd }: FeedOptions) {
    this.#context = context;
    this.#census = census;
    this.#damage = damage;
    this.#onEnd = onEnd;
    this.#sequencer = new Sequencer({ gateway: context.gateway, number: lastNumber });
    this.#beganAtMs = context.clock.monotonicMs();
    this.#usedAtMs = this.#beganAtMs;
    this.#registration = new Registration(client, owner, context, (error) => {
      if (!isKvError(error) || ['permission-denied', 'unauthenticated'].includes(error.code))
        this.#fail(error);
    });
    this.#follow(client).catch((error: unknown) => this.#fail(error));
  }

  get pages(): readonly Page[] {
    return this.#registration.pages;
  }

  /** @throws CommandError if the topics might exceed the limit */
  checkRoomFor(topics: readonly Topic[]): void {
    if (topics.reduce((sum, topic) => sum + weightOf(topic), this.#subscribedBytes) > subscribedBytesMax)
      throw refusal(`the subscriptions of one user at one gateway may have ${subscribedBytesMax} bytes`);
  }

  /** The listener must not have the topic yet. */
  add(topic: Topic, listener: Listener): void {
    const listeners = this.#listeners.get(topic) ?? new Set();
    if (listeners.size === 0) this.#census.count(topic, 1);
    this.#listeners.set(topic, listeners.add(listener));
    this.#subscribedBytes += weightOf(topic);
    this.#registration.set(topic, listeners.size);
  }

  remove(topic: Topic, listener: Listener): void {
    const listeners = this.#listeners.get(topic);
    if (listeners?.delete(listener) !== true) return;
    if (listeners.size === 0) this.#drop(topic);
    this.#subscribedBytes -= weightOf(topic);
    this.#usedAtMs = this.#context.clock.monotonicMs();
    this.#registration.set(topic, listeners.size);
  }

  /** Before its first mark a feed may be silent for ever, but only until this gateway writes a batch that the feed must not miss. */
  noteAcknowledgement(): void {
    this.#heardAtMs = Math.min(this.#heardAtMs, this.#context.clock.monotonicMs());
    if (!this.#hasMark) this.#markMs = Math.min(this.#markMs, this.#context.offset.clusterNowMs);
  }

  /**
   * Resolves once every later message reaches the present listeners, and all gateways count them. It rejects if the feed ends first, or
   * if the command runs out of time.
   */
  async confirmed(turn: Turn): Promise<void> {
    this.#end.signal.throwIfAborted();
    const waiter = deferred();
    this.#waiters.set(waiter, turn);
    Promise.all([this.#synced.promise, this.#registration.stored()]).then(
      () => waiter.resolve(),
      (error: unknown) => waiter.reject(error),
    );
    await waiter.promise.finally(() => this.#waiters.delete(waiter));
  }

  sweep(monotonicMs: number): void {
    for (const [waiter, turn] of this.#waiters)
      if (isOverdue(turn, monotonicMs))
        waiter.reject(new KvError('timeout', 'the subscription could not be registered in time'));
    if (this.#listeners.size === 0 && monotonicMs - this.#usedAtMs > feedLingerMs) this.close();
    else if (monotonicMs - this.#heardAtMs > feedSilenceMsMax) this.#fail(silence());
    else this.#registration.sweep(monotonicMs);
  }

  close(reason: unknown = new KvError('closed', 'the gateway has stopped listening for messages')): void {
    if (this.#end.signal.aborted) return;
    this.#end.abort(reason);
    for (const waiter of this.#waiters.keys()) waiter.reject(reason);
    const listeners = new Set([...this.#listeners.values()].flatMap((each) => [...each]));
    for (const topic of this.#listeners.keys()) this.#drop(topic);
    this.#onEnd(this.#registration.close());
    for (const listener of listeners) listener.onEnd();
  }

  #drop(topic: Topic): void {
    this.#listeners.delete(topic);
    this.#census.count(topic, -1);
  }

  #fail(error: unknown): void {
    if (this.#end.signal.aborted) return;
    const { report, warn } = this.#context;
    if (!isKvError(error) && !(error instanceof CommandError)) report(error);
    else if (this.#listeners.size > 0 && this.#hasMark)
      warn?.(`closed the subscribers of a user, because they could miss messages: ${error.message}`);
    this.close(error);
  }

  async #follow(client: Client): Promise<void> {
    const prefix = this.#context.keys.batches;
    for await (const event of client.watch({ prefix, signal: this.#end.signal })) {
      this.#damage.note(event);
      if (event.type === 'synced') await this.#deliverAll(this.#onMark(event.atMs));
      else if (event.type === 'put') await this.#deliverAll(this.#batchesDueAfter(event));
    }
  }

  /** Both clocks are checked, because a mark may have waited during a freeze, and the monotonic clock stands still during a sleep. */
  #onMark(atMs: number): Batch[] {
    const monotonicMs = this.#context.clock.monotonicMs();
    if (Math.max(monotonicMs - this.#heardAtMs, atMs - this.#markMs) > feedSilenceMsMax) throw silence();
    this.#heardAtMs = monotonicMs;
    this.#markMs = atMs;
    this.#hasMark = true;
    if (this.#sequencer.mark(atMs) === 'lost')
      throw new KvError('unavailable', 'a batch of messages was deleted before this gateway had read it');
    this.#assembler.keepOnly((gateway) => this.#sequencer.remembers(gateway));
    this.#synced.resolve();
    return this.#early.splice(0).flatMap((batch) => this.#sequencer.accept(batch));
  }

  #batchesDueAfter({ key, value, version, expiresAtMs = 0 }: PutEvent): Batch[] {
    const header = this.#context.keys.headerOf(key);
    if (header === undefined || value === undefined) return [];
    // A restored batch keeps its expiry and gets a later version, so it has less than its whole time to live.
    const isCopy = expiresAtMs - versionDate(version).getTime() < batchTtlMs - clocksAgreeMs;
    const batch = { ...header, value, isCopy };
    if (this.#hasMark || !this.#isNewerThanFeed(batch)) return this.#sequencer.accept(batch);
    this.#early.push(batch);
    while (this.#early[0]!.createdAtMs < batch.createdAtMs - batchTtlMs) this.#early.shift();
    return [];
  }

  /** The clocks must leave no doubt. This gateway's own batches need no clock, because the sequencer knows them by their numbers. */
  #isNewerThanFeed({ gateway, createdAtMs }: Batch): boolean {
    const { clock, gateway: own, offset } = this.#context;
    const beganAtMs = offset.clusterNowMs - (clock.monotonicMs() - this.#beganAtMs);
    return gateway !== own && offset.isKnown && createdAtMs > beganAtMs + 2 * clocksAgreeMs;
  }

  /** Pauses now and then, so that a large batch for many listeners neither blocks other commands nor piles up before its sockets. */
  async #deliverAll(batches: readonly Batch[]): Promise<void> {
    const { clock, nextTurn } = this.#context;
    let pauseAtMs = clock.monotonicMs() + deliverySliceMs;
    for (const { gateway, value } of batches) {
      const items = itemsOf(value);
      for (let at = 0; at + 1 < items.length; at += 2) {
        const message = this.#assembler.accept(gateway, [items[at]!, items[at + 1]!]);
        if (message !== undefined) this.#deliver(message);
        if (clock.monotonicMs() < pauseAtMs) continue;
        await new Promise<void>((resolve) => nextTurn(resolve));
        pauseAtMs = clock.monotonicMs() + deliverySliceMs;
      }
    }
  }

  #deliver({ topic, payload }: Message): void {
    // All listeners share one buffer, which the writer does not copy if it is large.
    let bytes: Buffer | undefined;
    const send = (subscribed: Topic, ...head: string[]): void => {
      const listeners = this.#listeners.get(subscribed);
      if (listeners === undefined) return;
      const reply = { pushes: [[...head, nameOfTopic(topic), (bytes ??= bulk(payload))]] };
      for (const listener of listeners) listener.push(reply);
    };
    send(topic, kindOf(topic) === kinds.shard ? 'smessage' : 'message');
    for (const page of this.pages)
      for (const pattern of page.patternsOf(topic)) send(pattern, 'pmessage', nameOfTopic(pattern));
  }
}

/** Estimates the memory of one subscription. */
export function weightOf(topic: Topic): number {
  return topic.length + wordOverheadBytes;
}

function silence(): KvError {
  return new KvError(
    'timeout',
    `the cluster has not confirmed the watch of messages for ${feedSilenceMsMax} ms`,
  );
}
