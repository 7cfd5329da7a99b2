import { nameOf } from '../commands/step.js';
import { cursorsMax } from '../limits.js';
import { LruMap } from '../lru-map.js';

/**
 * A SCAN goes on behind a key, but clients keep its cursor in a number. The numbers are random, so that a cursor of another gateway, or
 * from before a restart, is an error and not a wrong place.
 */
export class Cursors {
  readonly #fresh = new LruMap<number, string>({ entriesMax: cursorsMax });
  /** Kept apart, so that one long scan does not push out the cursors of slower ones. */
  readonly #used = new LruMap<number, string>({ entriesMax: cursorsMax });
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
