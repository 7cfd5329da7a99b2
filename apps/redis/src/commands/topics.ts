import { channelBytesMax } from '../limits.js';
import { refusal } from '../resp/errors.js';
import { bulk } from '../resp/reply.js';
import { Glob } from './glob.js';

/** The three kinds of subscriptions have separate names. Each kind is written as one letter. */
export const kinds = { channel: 'c', pattern: 'p', shard: 's' } as const;
export type Kind = (typeof kinds)[keyof typeof kinds];

/** A topic is what a connection subscribes to: the letter of a kind, followed by a name with one character for each byte. */
export type Topic = `${Kind}${string}`;

export interface Message {
  /** The topic is a channel or a shard channel. */
  readonly topic: Topic;
  /** Each character stands for one byte. */
  readonly payload: string;
}

/** @throws CommandError */
export function topicOf(kind: Kind, name: Buffer): Topic {
  if (name.length > channelBytesMax)
    throw refusal(
      `a channel or a pattern may have ${channelBytesMax} bytes, and this one has ${name.length}`,
    );
  return `${kind}${name.toString('latin1')}`;
}

export function kindOf(topic: Topic): Kind {
  return topic[0] as Kind;
}

export function nameOfTopic(topic: Topic): string {
  return topic.slice(1);
}

/** Holds some topics of one user at one gateway, with the number of subscribers of each. It is stored as one value. */
export class Page {
  /** The revision rises with each change. */
  revision = 0;
  /** This is roughly the size of the stored value. */
  bytes = 0;
  readonly #counts = new Map<Topic, number>();
  readonly #globs = new Map<Topic, Glob>();

  static fromItems([revision, ...items]: readonly string[]): Page {
    const page = new Page();
    for (let at = 0; at < items.length; at += 2) page.set(items[at] as Topic, Number(items[at + 1]));
    page.revision = Number(revision);
    return page;
  }

  get counts(): ReadonlyMap<Topic, number> {
    return this.#counts;
  }

  toItems(): string[] {
    return [this.revision, ...[...this.#counts].flat()].map(String);
  }

  /** A count of 0 removes the topic. */
  set(topic: Topic, count: number): void {
    this.revision += 1;
    const topicBytes = topic.length + 12;
    if (count === 0) {
      if (this.#counts.delete(topic)) this.bytes -= topicBytes;
      this.#globs.delete(topic);
      return;
    }
    if (!this.#counts.has(topic)) {
      this.bytes += topicBytes;
      if (kindOf(topic) === kinds.pattern) this.#globs.set(topic, new Glob(bulk(nameOfTopic(topic))));
    }
    this.#counts.set(topic, count);
  }

  /** Returns the patterns that match a channel. No pattern matches a shard channel. */
  patternsOf(topic: Topic): Topic[] {
    if (this.#globs.size === 0 || kindOf(topic) !== kinds.channel) return [];
    const name = bulk(nameOfTopic(topic));
    const patterns: Topic[] = [];
    for (const [pattern, glob] of this.#globs) if (glob.matches(name)) patterns.push(pattern);
    return patterns;
  }
}
