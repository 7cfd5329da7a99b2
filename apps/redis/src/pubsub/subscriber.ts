import { type Kind, kindOf, kinds, type Topic } from '../commands/topics.js';
import type { Reply } from '../resp/reply.js';
import { type Feed, type Listener, weightOf } from './feed.js';

/** What pub/sub needs of a connection. */
export interface Link {
  /** Sends a message behind the replies to all commands that have begun. */
  push(reply: Reply): void;
  /** Closes the connection after the replies to those commands. */
  drain(): void;
  /** Closes the connection at once. */
  destroy(): void;
}

/** Holds the subscriptions of one connection, from its first one until it has none left. */
export class Subscriber implements Listener {
  heldBytes = 0;
  #state: 'unconfirmed' | 'listening' | 'ended' = 'unconfirmed';
  readonly #topics: Readonly<Record<Kind, Set<Topic>>> = { c: new Set(), p: new Set(), s: new Set() };

  constructor(
    readonly feed: Feed,
    readonly link: Link,
  ) {}

  get isEmpty(): boolean {
    return this.heldBytes === 0;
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

  /** A subscriber gets no messages until its first subscription is confirmed, because that one may still be refused. */
  confirm(): void {
    if (this.#state === 'ended') this.link.drain();
    else this.#state = 'listening';
  }

  push(reply: Reply): void {
    if (this.#state === 'listening') this.link.push(reply);
  }

  onEnd(): void {
    if (this.#state === 'listening') this.link.drain();
    this.#state = 'ended';
  }
}
