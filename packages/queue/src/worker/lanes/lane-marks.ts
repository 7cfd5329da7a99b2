import { markPrefix } from '../../stored/lanes.js';
import { earlier, inLane, type Mark, timeOf } from '../../stored/layout.js';
import { putMark } from '../../stored/marks.js';
import type { Tables } from '../../stored/tables.js';

/** The first worker of a lane folds its marks into one once there are more than this many. */
export const marksMax = 64;

const marksPerFoldMax = 1_024;

const afterAll = '~';

/** The marks of one lane that a worker has heard of. They tell when to read the lane, and from where. */
export class LaneMarks {
  /** The store's time from which a read is worthwhile. */
  dueMs = Infinity;
  /** How many jobs the marks announce that no read has covered yet. */
  announced = 0;
  /** The known marks stand for no job before this `DUE-UNIQUE`. So a read passes few tombstones. */
  floor = afterAll;
  readonly #tables: Tables;
  readonly #lane: string;
  /** The marks by their `DUE-UNIQUE`. A mark loses its value once a read covers it. */
  readonly #marks = new Map<string, Mark | undefined>();
  #floorSinceRead = afterAll;
  #readAgainMs = Infinity;
  #isFolding = false;

  constructor(tables: Tables, lane: string) {
    this.#tables = tables;
    this.#lane = lane;
  }

  get size(): number {
    return this.#marks.size;
  }

  notice(key: string, mark: Mark): void {
    this.#marks.set(key, mark);
    this.#count(key, mark);
    this.floor = earlier(this.floor, mark.from);
    this.#floorSinceRead = earlier(this.#floorSinceRead, mark.from);
  }

  forget(key: string): void {
    // Many marks are soon folded into one, so counting them again would cost more than a needless read.
    if (!this.#marks.delete(key) || this.size > marksMax) return;
    [this.dueMs, this.announced] = [this.#readAgainMs, 0];
    for (const [other, mark] of this.#marks) if (mark !== undefined) this.#count(other, mark);
  }

  readAgainAt(ms: number): void {
    this.#readAgainMs = Math.min(this.#readAgainMs, ms);
    this.dueMs = Math.min(this.dueMs, ms);
  }

  /** Returns the marks that the read covers, and the keys of some jobs that were stored before it. */
  beginRead(): { readonly covered: string[]; readonly stored: string[] } {
    const stored = [];
    for (const [key, mark] of this.#marks) {
      if (mark !== undefined) stored.push(inLane(this.#lane, mark.from));
      this.#marks.set(key, undefined);
    }
    [this.dueMs, this.#readAgainMs, this.announced, this.#floorSinceRead] = [Infinity, Infinity, 0, afterAll];
    return { covered: [...this.#marks.keys()], stored };
  }

  /** Notes that the read has shown no job before this `DUE-UNIQUE`. */
  endRead(floor: string): void {
    this.floor = earlier(floor, this.#floorSinceRead);
  }

  /** Replaces marks by one that is due at `atMs`. */
  async replace(keys: readonly string[], atMs: number, jobs: number): Promise<void> {
    await putMark(this.#tables, this.#lane, atMs, { from: this.floor, jobs });
    await this.delete(keys);
  }

  async delete(keys: readonly string[]): Promise<void> {
    const { live, options } = this.#tables;
    await Promise.all(keys.map((key) => live.delete(markPrefix + inLane(this.#lane, key), options.write)));
    for (const key of keys) this.forget(key);
  }

  async fold(isStopped: () => boolean): Promise<void> {
    if (this.#isFolding) return;
    this.#isFolding = true;
    try {
      while (this.size > marksMax && !isStopped()) {
        const keys = this.#marks.keys().take(marksPerFoldMax).toArray();
        await this.replace(keys, timeOf(keys.reduce(earlier)), keys.length);
      }
    } finally {
      this.#isFolding = false;
    }
  }

  #count(key: string, { jobs }: Mark): void {
    this.dueMs = Math.min(this.dueMs, timeOf(key));
    this.announced += jobs;
  }
}
