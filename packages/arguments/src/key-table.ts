import { Buffer } from 'node:buffer';

import { keyTableSlots } from './limits.js';

export interface KeyEntry {
  readonly key: Uint8Array;
  // The table keeps its records here.
  hash: number;
  sibling: this | undefined;
}

/**
 * A hash table with chaining, for entries that come and go with each operation. A `Map` would need a string for each key, and its
 * discarded tables would keep the entries alive.
 */
export class KeyTable<Entry extends KeyEntry> {
  size = 0;
  readonly #hashOf: (key: Uint8Array) => number;
  readonly #slots = new Array<Entry | undefined>(keyTableSlots).fill(undefined);

  constructor(hashOf: (key: Uint8Array) => number) {
    this.#hashOf = hashOf;
  }

  get(key: Uint8Array): Entry | undefined {
    return this.#find(key, this.#hashOf(key) | 0);
  }

  /** Adds the entry unless its key has one already. Returns the one that the table holds. */
  add(entry: Entry): Entry {
    // A signed hash is a small integer for V8, which needs no allocation.
    entry.hash = this.#hashOf(entry.key) | 0;
    const present = this.#find(entry.key, entry.hash);
    if (present !== undefined) return present;
    const slot = entry.hash & (keyTableSlots - 1);
    entry.sibling = this.#slots[slot];
    this.#slots[slot] = entry;
    this.size += 1;
    return entry;
  }

  delete(entry: Entry): void {
    const slot = entry.hash & (keyTableSlots - 1);
    let before = this.#slots[slot]!;
    if (before === entry) this.#slots[slot] = entry.sibling;
    else {
      while (before.sibling !== entry) before = before.sibling!;
      before.sibling = entry.sibling;
    }
    entry.sibling = undefined;
    this.size -= 1;
  }

  #find(key: Uint8Array, hash: number): Entry | undefined {
    let entry = this.#slots[hash & (keyTableSlots - 1)];
    while (entry !== undefined && !(entry.hash === hash && Buffer.compare(entry.key, key) === 0))
      entry = entry.sibling;
    return entry;
  }
}
