import { loneJobsPerKeyMax } from '../limits.js';
import type { Job } from './job.js';
import type { KeyQueue } from './key-queue.js';

/** A job that runs without a queue (`lone-job.ts`). */
export class LoneJob {
  /** The queue of its key, if other jobs have come to wait there. */
  queue: KeyQueue | undefined = undefined;
  next: LoneJob | undefined = undefined;
  readonly hash: number;

  constructor(
    readonly job: Job,
    readonly key: Buffer,
    readonly number: number,
  ) {
    this.hash = hashOf(key);
  }
}

const slotCount = 2_048;
/** A longer chain takes no more jobs, so keys that collide on purpose only lose the short way. */
const chainMax = 16;

/** The lone jobs in flight, in a hash table with chains. A `Map` would need a string to be made of each key. */
export class LoneJobTable {
  readonly #slots = new Array<LoneJob | undefined>(slotCount).fill(undefined);

  /**
   * Commands of different connections need no order, so a few of them may work on one key at once. More than that are better off in a
   * batch, which makes one call for all of them.
   */
  hasRoomFor({ job, key, hash }: LoneJob): boolean {
    let chained = 0;
    let onKey = 0;
    for (let other = this.#slots[hash % slotCount]; other !== undefined; other = other.next) {
      chained += 1;
      if (other.hash !== hash || !other.key.equals(key)) continue;
      if (other.job.turn.pipeline === job.turn.pipeline) return false;
      onKey += 1;
    }
    return chained < chainMax && onKey < loneJobsPerKeyMax;
  }

  add(lone: LoneJob): void {
    lone.next = this.#slots[lone.hash % slotCount];
    this.#slots[lone.hash % slotCount] = lone;
  }

  delete(lone: LoneJob): void {
    let before = this.#slots[lone.hash % slotCount]!;
    if (before === lone) this.#slots[lone.hash % slotCount] = lone.next;
    else {
      while (before.next !== lone) before = before.next!;
      before.next = lone.next;
    }
    lone.next = undefined;
  }

  /** Returns the jobs that work on this key. */
  on(key: Buffer): LoneJob[] {
    const found: LoneJob[] = [];
    for (let lone = this.#slots[hashOf(key) % slotCount]; lone !== undefined; lone = lone.next)
      if (lone.key.equals(key)) found.push(lone);
    return found;
  }
}

/** This is FNV-1a, shortened to a small integer. */
function hashOf(key: Buffer): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < key.length; at += 1) hash = Math.imul(hash ^ key[at]!, 0x0100_0193);
  return (hash ^ (hash >>> 15)) & 0x3fff_ffff;
}
