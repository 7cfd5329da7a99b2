/** A feed watches the batches with the token of one user, and delivers their messages to that user's subscribers at this gateway. */
import { setImmediate } from 'node:timers/promises';

import { isKvError, KvError, versionDate, type WatchEvent } from '@kv/client';

import { kindOf, kinds, nameOfTopic, type Page, type Topic } from '../commands/topics.js';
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
import { bulk, type Reply } from '../resp/reply.js';
import type { Context } from './context.js';
import { itemsOf } from './hidden-keys.js';
import { Registration } from './registration.js';
import { type Batch, Sequencer } from './sequencer.js';
import { type Deferred, deferred } from './waiting.js';

type PutEvent = Extract<WatchEvent<Uint8Array, Uint8Array>, { type: 'put' }>;

export interface Listener {
  push(reply: Reply): void;
  /** Called when the feed has ended, so that messages would be missed. */
  onEnd(): void;
}

export class Feed {
  readonly #context: Context;
  readonly #onEnd: (cleanup: Promise<void>) => void;
  readonly #registration: Registration;
  readonly #sequencer = new Sequencer();
  readonly #listeners = new Map<Topic, Set<Listener>>();
  readonly #synced = deferred();
  readonly #waiters = new Set<Deferred>();
  readonly #end = new AbortController();
  #subscribedBytes = 0;
  /** The time that the last mark named, by the cluster's clock. */
  #markMs = Infinity;
  /** The monotonic time at which the last mark arrived. */
  #heardAtMs: number;
  /** The monotonic time at which the last subscription ended. */
  #usedAtMs: number;

  /** @param owner names the feed's registration */
  constructor(client: Client, owner: string, context: Context, onEnd: (cleanup: Promise<void>) => void) {
    this.#context = context;
    this.#onEnd = onEnd;
    this.#heardAtMs = this.#usedAtMs = context.clock.monotonicMs();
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
    this.#listeners.set(topic, listeners.add(listener));
    this.#subscribedBytes += weightOf(topic);
    this.#registration.set(topic, listeners.size);
  }

  remove(topic: Topic, listener: Listener): void {
    const listeners = this.#listeners.get(topic);
    if (listeners?.delete(listener) !== true) return;
    if (listeners.size === 0) this.#listeners.delete(topic);
    this.#subscribedBytes -= weightOf(topic);
    this.#usedAtMs = this.#context.clock.monotonicMs();
    this.#registration.set(topic, listeners.size);
  }

  /** Resolves once every later message reaches the present listeners, and all gateways count them. It rejects if the feed ends first. */
  async confirmed(): Promise<void> {
    this.#end.signal.throwIfAborted();
    const waiter = deferred();
    this.#waiters.add(waiter);
    Promise.all([this.#synced.promise, this.#registration.stored()]).then(
      () => waiter.resolve(),
      (error: unknown) => waiter.reject(error),
    );
    await waiter.promise.finally(() => this.#waiters.delete(waiter));
  }

  sweep(monotonicMs: number): void {
    if (this.#listeners.size === 0 && monotonicMs - this.#usedAtMs > feedLingerMs) this.close();
    else if (monotonicMs - this.#heardAtMs > feedSilenceMsMax) this.#fail(silence());
    else this.#registration.sweep(monotonicMs);
  }

  close(reason: unknown = new KvError('closed', 'the gateway has stopped listening for messages')): void {
    if (this.#end.signal.aborted) return;
    this.#end.abort(reason);
    for (const waiter of this.#waiters) waiter.reject(reason);
    const listeners = new Set([...this.#listeners.values()].flatMap((each) => [...each]));
    this.#listeners.clear();
    this.#onEnd(this.#registration.close());
    for (const listener of listeners) listener.onEnd();
  }

  #fail(error: unknown): void {
    if (this.#end.signal.aborted) return;
    const { report, warn } = this.#context;
    if (!isKvError(error) && !(error instanceof CommandError)) report(error);
    else if (this.#listeners.size > 0 && this.#markMs !== Infinity)
      warn?.(`closed the subscribers of a user, because they could miss messages: ${error.message}`);
    this.close(error);
  }

  async #follow(client: Client): Promise<void> {
    const prefix = this.#context.keys.batches;
    for await (const event of client.watch({ prefix, signal: this.#end.signal })) {
      if (event.type === 'synced') this.#onMark(event.atMs);
      else if (event.type === 'put') await this.#deliverAll(this.#batchesDueAfter(event));
    }
  }

  /** Both clocks are checked, because a mark may have waited during a freeze, and the monotonic clock stands still during a sleep. */
  #onMark(atMs: number): void {
    const monotonicMs = this.#context.clock.monotonicMs();
    if (Math.max(monotonicMs - this.#heardAtMs, atMs - this.#markMs) > feedSilenceMsMax) throw silence();
    this.#heardAtMs = monotonicMs;
    this.#markMs = atMs;
    if (this.#sequencer.mark(atMs) === 'lost')
      throw new KvError('unavailable', 'a batch of messages was deleted before this gateway had read it');
    this.#synced.resolve();
  }

  #batchesDueAfter({ key, value, version, expiresAtMs = 0 }: PutEvent): Batch[] {
    const header = this.#context.keys.headerOf(key);
    if (header === undefined || value === undefined) return [];
    // A restored batch keeps its expiry and gets a later version, so it has less than its whole time to live.
    const isCopy = expiresAtMs - versionDate(version).getTime() < batchTtlMs - clocksAgreeMs;
    return this.#sequencer.accept({ ...header, value, isCopy });
  }

  /** Pauses now and then, so that a large batch for many listeners neither blocks other commands nor piles up before its sockets. */
  async #deliverAll(batches: readonly Batch[]): Promise<void> {
    const { clock } = this.#context;
    let pauseAtMs = clock.monotonicMs() + deliverySliceMs;
    for (const { value } of batches) {
      const items = itemsOf(value);
      for (let at = 0; at + 1 < items.length; at += 2) {
        this.#deliver(items[at] as Topic, items[at + 1]!);
        if (clock.monotonicMs() < pauseAtMs) continue;
        await setImmediate();
        pauseAtMs = clock.monotonicMs() + deliverySliceMs;
      }
    }
  }

  #deliver(topic: Topic, payload: string): void {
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
