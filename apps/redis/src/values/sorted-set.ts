import { Collection } from './collections.js';
import { damaged } from './encoding.js';

export interface Scored {
  readonly member: string;
  readonly score: number;
}

/** Members in the order of their scores, and of their bytes where scores are equal. A score is stored as text after its member. */
export class SortedSet extends Collection {
  static readonly type = 'zset';
  readonly #scores = new Map<string, number>();
  readonly #sorted: Scored[] = [];

  get scores(): ReadonlyMap<string, number> {
    return this.#scores;
  }

  get sorted(): readonly Scored[] {
    return this.#sorted;
  }

  get size(): number {
    return this.#sorted.length;
  }

  items(): string[] {
    return itemsOf(this.#sorted);
  }

  load(items: readonly string[]): void {
    this.account(items, []);
    for (let at = 0; at < items.length; at += 2) {
      const next = { member: items[at]!, score: Number(items[at + 1]) };
      const last = this.#sorted.at(-1);
      if (Number.isNaN(next.score)) throw damaged('a score is not a number');
      if (this.#scores.has(next.member) || (last !== undefined && compareScored(last, next) > 0))
        throw damaged('its members are repeated or out of order');
      this.#scores.set(next.member, next.score);
      this.#sorted.push(next);
    }
  }

  /** Returns the index of the first member for which `isReached` holds. It must hold for all later members too. */
  search(isReached: (scored: Scored) => boolean): number {
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isReached(this.#sorted[middle]!)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  rankOf(member: string): number | undefined {
    const score = this.#scores.get(member);
    return score === undefined ? undefined : this.#placeOf({ member, score });
  }

  set(scored: Scored): void {
    if (this.#scores.get(scored.member) === scored.score) return;
    const rank = this.rankOf(scored.member);
    this.account(itemsOf([scored]), rank === undefined ? [] : itemsOf([this.#sorted[rank]!]));
    if (rank !== undefined) this.#sorted.splice(rank, 1);
    this.#sorted.splice(this.#placeOf(scored), 0, scored);
    this.#scores.set(scored.member, scored.score);
  }

  /** Removes the members with the ranks from `start` to before `end`, and returns them. */
  remove(start: number, end: number): Scored[] {
    const removed = this.#sorted.splice(start, end - start);
    if (removed.length > 0) this.account([], itemsOf(removed));
    for (const { member } of removed) this.#scores.delete(member);
    return removed;
  }

  #placeOf(scored: Scored): number {
    return this.search((each) => compareScored(each, scored) >= 0);
  }
}

export function compareScored(one: Scored, other: Scored): number {
  if (one.score !== other.score) return one.score < other.score ? -1 : 1;
  return one.member === other.member ? 0 : one.member < other.member ? -1 : 1;
}

function itemsOf(all: readonly Scored[]): string[] {
  const items: string[] = [];
  for (const { member, score } of all) items.push(member, String(score));
  return items;
}
