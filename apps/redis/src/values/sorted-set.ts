import { Collection } from './collections.js';
import { damaged } from './encoding.js';

export interface Scored {
  readonly member: string;
  readonly score: number;
}

/** A splice moves all later members. For more changes than this, one sort of the nearly sorted array costs less. */
const splicedMembersMax = 32;

/** Members in the order of their scores, and of their bytes where scores are equal. A score is stored as text after its member. */
export class SortedSet extends Collection {
  static readonly type = 'zset';
  readonly #scores = new Map<string, number>();
  /** Changes reach this array only when the order is needed. */
  #sorted: Scored[] = [];
  /** Maps each member that has changed since then to the score that it still has in `#sorted`, if any. */
  readonly #changed = new Map<string, number | undefined>();

  get scores(): ReadonlyMap<string, number> {
    return this.#scores;
  }

  get sorted(): readonly Scored[] {
    this.#sortChanges();
    return this.#sorted;
  }

  get size(): number {
    return this.#scores.size;
  }

  items(): string[] {
    return itemsOf(this.sorted);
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
    return search(this.sorted, isReached);
  }

  rankOf(member: string): number | undefined {
    const score = this.#scores.get(member);
    return score === undefined ? undefined : placeOf({ member, score }, this.sorted);
  }

  set({ member, score }: Scored): void {
    if (this.#scores.get(member) === score) return;
    this.#noteChange(member, [member, String(score)]);
    this.#scores.set(member, score);
  }

  delete(member: string): boolean {
    if (this.#scores.has(member)) this.#noteChange(member, []);
    return this.#scores.delete(member);
  }

  /** Removes the members with the ranks from `start` to before `end`, and returns them. */
  remove(start: number, end: number): Scored[] {
    this.#sortChanges();
    const removed = this.#sorted.splice(start, end - start);
    if (removed.length > 0) this.account([], itemsOf(removed));
    for (const { member } of removed) this.#scores.delete(member);
    return removed;
  }

  #noteChange(member: string, added: readonly string[]): void {
    const old = this.#scores.get(member);
    this.account(added, old === undefined ? [] : [member, String(old)]);
    if (!this.#changed.has(member)) this.#changed.set(member, old);
  }

  #sortChanges(): void {
    const changed = this.#changed;
    if (changed.size === 0) return;
    const removed: Scored[] = [];
    const added: Scored[] = [];
    for (const [member, old] of changed) {
      const score = this.#scores.get(member);
      if (old !== undefined) removed.push({ member, score: old });
      if (score !== undefined) added.push({ member, score });
    }
    if (changed.size > splicedMembersMax) {
      const unchanged = this.#sorted.filter(({ member }) => !changed.has(member));
      this.#sorted = unchanged.concat(added).sort(compareScored);
    } else {
      for (const scored of removed) this.#sorted.splice(placeOf(scored, this.#sorted), 1);
      for (const scored of added) this.#sorted.splice(placeOf(scored, this.#sorted), 0, scored);
    }
    changed.clear();
  }
}

export function compareScored(one: Scored, other: Scored): number {
  if (one.score !== other.score) return one.score < other.score ? -1 : 1;
  return one.member === other.member ? 0 : one.member < other.member ? -1 : 1;
}

function placeOf(scored: Scored, sorted: readonly Scored[]): number {
  return search(sorted, (each) => compareScored(each, scored) >= 0);
}

function search(sorted: readonly Scored[], isReached: (scored: Scored) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isReached(sorted[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}

function itemsOf(all: readonly Scored[]): string[] {
  const items: string[] = [];
  for (const { member, score } of all) items.push(member, String(score));
  return items;
}
