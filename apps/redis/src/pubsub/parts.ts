/**
 * A message that exceeds a batch travels in parts, which follow each other in the batches of its gateway. In place of its topic a part has
 * `+OFFSET/LENGTH/TOPIC`. No subscription can match that.
 */
import type { Message, Topic } from '../commands/topics.js';
import { batchBytesMax } from '../limits.js';

/** A whole message or a part, as two items of a batch. */
export type Part = readonly [label: string, payload: string];

export function partsOf({ topic, payload }: Message): Part[] {
  if (payload.length <= batchBytesMax) return [[topic, payload]];
  const parts: Part[] = [];
  for (let at = 0; at < payload.length; at += batchBytesMax)
    parts.push([`+${at}/${payload.length}/${topic}`, payload.slice(at, at + batchBytesMax)]);
  return parts;
}

/** Joins parts to messages. It drops a message whose start was published before the feed began, or whose rest is never published. */
export class Assembler {
  readonly #unfinished = new Map<string, string>();

  /** Takes the next part that a gateway has published, and returns its message if that is whole. */
  accept(gateway: string, [label, payload]: Part): Message | undefined {
    if (!label.startsWith('+')) return { topic: label as Topic, payload };
    const [, offset, length, topic] = /^\+(\d+)\/(\d+)\/(.+)$/s.exec(label) ?? [];
    const start = offset === '0' ? '' : this.#unfinished.get(gateway);
    this.#unfinished.delete(gateway);
    if (start?.length !== Number(offset)) return undefined;
    const joined = start + payload;
    if (joined.length === Number(length)) return { topic: topic as Topic, payload: joined };
    this.#unfinished.set(gateway, joined);
    return undefined;
  }

  /** Frees the parts of the gateways that can no longer finish their message. */
  keepOnly(isRemembered: (gateway: string) => boolean): void {
    for (const gateway of this.#unfinished.keys())
      if (!isRemembered(gateway)) this.#unfinished.delete(gateway);
  }
}
