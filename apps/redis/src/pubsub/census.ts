import { type Kind, kindOf, type Topic } from '../commands/topics.js';

/** Counts the topics that have a subscriber at this gateway, for INFO. A topic counts once, however many feeds have it. */
export class Census {
  readonly byKind: Record<Kind, number> = { c: 0, p: 0, s: 0 };
  readonly #feedCounts = new Map<Topic, number>();

  /** Notes that a feed has gained or lost the topic. */
  count(topic: Topic, change: 1 | -1): void {
    const before = this.#feedCounts.get(topic) ?? 0;
    const after = before + change;
    if (after === 0) this.#feedCounts.delete(topic);
    else this.#feedCounts.set(topic, after);
    if (before === 0 || after === 0) this.byKind[kindOf(topic)] += change;
  }
}
