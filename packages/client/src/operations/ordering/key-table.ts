import { xxh32 } from '@kv/ring/xxh32';

import { keyTableSlots } from '../../limits/load.js';

export interface KeyEntry {
  readonly key: Buffer;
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
  readonly #slots = new Array<Entry | undefined>(keyTableSlots).fill(undefined);

  get(key: Buffer, hash = hashOf(key)): Entry | undefined {
    let entry = this.#slots[hash & (keyTableSlots - 1)];
    while (entry !== undefined && !(entry.hash === hash && entry.key.equals(key))) entry = entry.sibling;
    return entry;
  }

  /** Adds the entry unless its key has one already. Returns the one that the table holds. */
  add(entry: Entry): Entry {
    entry.hash = hashOf(entry.key);
    const present = this.get(entry.key, entry.hash);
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
}

/** A signed hash is a small integer for V8, which needs no allocation. */
function hashOf(key: Buffer): number {
  return xxh32(key) | 0;
}
