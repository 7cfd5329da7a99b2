import { LRUCache } from 'lru-cache';

import { nameOf } from '../commands/step.js';
import { cursorsMax } from '../limits.js';

/**
 * Maps SCAN cursors to keys: a scan resumes after a key, but clients store the cursor as a number. The numbers are random, so that a cursor
 * from another gateway, or from before a restart, gives an error instead of a wrong position.
 */
export class Cursors {
  readonly #fresh = new LRUCache<number, string>({ max: cursorsMax });
  /** Used cursors are kept separately, so that one long scan does not evict the cursors of slower scans. */
  readonly #used = new LRUCache<number, string>({ max: cursorsMax });
  readonly #randomInteger: () => number;

  constructor(randomInteger: () => number) {
    this.#randomInteger = randomInteger;
  }

  behind(key: Uint8Array): number {
    const cursor = this.#randomInteger();
    this.#fresh.set(cursor, nameOf(Buffer.from(key)));
    return cursor;
  }

  keyOf(cursor: number): Buffer | undefined {
    const name = this.#fresh.get(cursor) ?? this.#used.get(cursor);
    if (name === undefined) return undefined;
    this.#fresh.delete(cursor);
    this.#used.set(cursor, name);
    return Buffer.from(name, 'latin1');
  }
}
