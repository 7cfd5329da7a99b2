import { type Kind, kindOf, kinds, type Topic } from '../commands/topics.js';
import type { Pushes, Reply } from '../resp/reply.js';
import { type Feed, type Listener, weightOf } from './feed.js';
import { deferred } from './waiting.js';

/** What pub/sub needs of a connection. */
export interface Link {
  /** Sends a message behind the replies to all commands that have begun. */
  push(reply: Reply): void;
  /** Closes the connection after the replies to those commands. */
  drain(): void;
}

/** Holds the subscriptions of one connection, from its first one until it has none left. */
export class Subscriber implements Listener {
  heldBytes = 0;
  /** The state is `pending` until the cluster has confirmed or refused the first subscription. */
  #state: 'pending' | 'listening' | 'refused' = 'pending';
  #hasFeedEnded = false;
  /** The messages that wait behind the reply to the first subscription. A refusal empties them. */
  #provisional: { pushes: Pushes['pushes'] }[] = [];
  readonly #outcome = deferred();
  readonly #topics: Readonly<Record<Kind, Set<Topic>>> = { c: new Set(), p: new Set(), s: new Set() };

  constructor(
    readonly feed: Feed,
    readonly link: Link,
  ) {}

  get isEmpty(): boolean {
    return this.heldBytes === 0;
  }

  get isPending(): boolean {
    return this.#state === 'pending';
  }

  get isListening(): boolean {
    return this.#state === 'listening';
  }

  /** Resolves when the first subscription is confirmed, and rejects with its refusal. */
  get outcome(): Promise<void> {
    return this.#outcome.promise;
  }

  topicsOf(kind: Kind): Topic[] {
    return [...this.#topics[kind]];
  }

  /** Returns the count that confirms a command. As in Redis, channels and patterns are counted together, and shard channels apart. */
  countOf(kind: Kind): number {
    const { [kinds.channel]: channels, [kinds.pattern]: patterns, [kinds.shard]: shards } = this.#topics;
    return kind === kinds.shard ? shards.size : channels.size + patterns.size;
  }

  add(topic: Topic): void {
    const topics = this.#topics[kindOf(topic)];
    if (topics.has(topic)) return;
    topics.add(topic);
    this.heldBytes += weightOf(topic);
    this.feed.add(topic, this);
  }

  remove(topic: Topic): void {
    if (!this.#topics[kindOf(topic)].delete(topic)) return;
    this.heldBytes -= weightOf(topic);
    this.feed.remove(topic, this);
  }

  clear(): void {
    for (const topics of Object.values(this.#topics)) for (const topic of topics) this.remove(topic);
  }

  confirm(): void {
    if (!this.isPending) return;
    this.#state = 'listening';
    this.#provisional = [];
    this.#outcome.resolve();
    if (this.#hasFeedEnded) this.link.drain();
  }

  refuse(error: unknown): void {
    if (!this.isPending) return;
    this.#state = 'refused';
    for (const message of this.#provisional.splice(0)) message.pushes = [];
    this.#outcome.reject(error);
  }

  push(message: Pushes): void {
    const own = this.isPending ? { ...message } : message;
    if (this.isPending) this.#provisional.push(own);
    this.link.push(own);
  }

  onEnd(): void {
    this.#hasFeedEnded = true;
    if (this.isListening) this.link.drain();
  }
}
