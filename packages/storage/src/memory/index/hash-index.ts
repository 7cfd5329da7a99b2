import type { HashRange } from './hash-range.js';
import { capacityMax, HashTable } from './hash-table.js';

/**
 * Where keys are, by hash: a directory of small tables by the top bits of the hash. Each grows alone, up to a size that
 * is copied within a millisecond, and is then split in two, so there is never a rehash of everything ("Extendible
 * Hashing", Fagin et al., 1979). A table never spans two partitions.
 */
export class HashIndex {
  readonly #partitionBits: number;
  #directory: HashTable[];
  /** The number of top bits of the hash that index the directory. */
  #bits: number;
  #bytes = 0;
  #entries = 0;
  /** The size of a table when it gets its first entry, if the number of entries is known in advance. */
  #firstSlots = 0;

  constructor(partitions: number) {
    this.#partitionBits = 31 - Math.clz32(partitions);
    this.#bits = this.#partitionBits;
    // All partitions share one table without room, which the first entry of each replaces.
    this.#directory = new Array<HashTable>(partitions).fill(HashTable.without(this.#bits));
  }

  /** Memory of all tables. */
  get bytes(): number {
    return this.#bytes + this.#directory.length * 8;
  }

  /** The memory of the tables without the directory, which even an empty index has. */
  get tableBytes(): number {
    return this.#bytes;
  }

  get entries(): number {
    return this.#entries;
  }

  /**
   * Announces how many entries will come. If the index is empty, each table then gets its final size with its
   * first entry. Otherwise entries that arrive in hash order would crowd the front of each table again and
   * again, which is 4 times the work.
   */
  expect(entries: number): void {
    if (this.#entries > 0) return;
    const tablesNeeded = entries / (capacityMax * expectedLoad);
    const bits = Math.min(Math.max(this.#partitionBits, Math.ceil(Math.log2(tablesNeeded))), bitsMax);
    const perTable = entries / 2 ** bits;
    if (perTable < 8) return;
    this.#bits = bits;
    this.#bytes = 0;
    this.#firstSlots = perTable / expectedLoad;
    this.#directory = new Array<HashTable>(2 ** bits).fill(HashTable.without(bits));
  }

  /** Works like `expect`, for the tables of a range of hashes that gets this many entries. The rest of each table is taken to be as dense. */
  expectIn({ first, last }: HashRange, entries: number): void {
    if (entries < sampleEntriesMin) return;
    for (let hash = first; hash <= last;) {
      const table = this.tableOf(hash | 0);
      const slots = (entries * 2 ** (32 - table.depth)) / (last - first + 1) / crowdedLoad;
      if (table.capacity < slots && !table.isLargest) this.#put(hash | 0, table, [table.doubled()]);
      else if (table.capacity < slots && this.#maySplit(table)) this.#split(hash | 0, table);
      else hash = table.hashBehind(hash);
    }
  }

  tableOf(hash: number): HashTable {
    // JavaScript treats a shift by 32 as a shift by 0.
    return this.#directory[this.#bits === 0 ? 0 : hash >>> (32 - this.#bits)]!;
  }

  /** Adds an entry for a key that has none. */
  insert(hash: number, location: number): void {
    while (!this.tableOf(hash).insert(hash, location)) this.#makeRoom(hash);
    this.#entries += 1;
  }

  /** Lets an entry point elsewhere. @returns false if there is no such entry */
  move(hash: number, from: number, to: number): boolean {
    const table = this.tableOf(hash);
    const { words } = table;
    for (let slot = table.firstOf(hash); words[2 * slot + 1] !== 0 && words[2 * slot] === hash; slot += 1) {
      if (words[2 * slot + 1] !== from) continue;
      words[2 * slot + 1] = to;
      return true;
    }
    return false;
  }

  remove(table: HashTable, slot: number): void {
    table.remove(slot);
    this.#entries -= 1;
  }

  /**
   * Frees the room of entries that were removed from a range. `remove` does not: entries go in the order of their hashes, and
   * those that are left would crowd the end of a smaller table.
   */
  shrink({ first, last }: HashRange): void {
    this.#firstSlots = 0;
    for (let hash = first; hash <= last;) {
      const table = this.tableOf(hash | 0);
      if (table.isSparse) this.#put(hash | 0, table, [table.shrunk()]);
      hash = table.hashBehind(hash);
    }
  }

  /** Yields the table of this hash and all tables above it, in order. */
  *tablesFrom(hash: number): Generator<HashTable, void> {
    const first = this.#bits === 0 ? 0 : hash >>> (32 - this.#bits);
    let before: HashTable | undefined;
    for (let place = first; place < this.#directory.length; place += 1) {
      const table = this.#directory[place]!;
      // A table that has not been split yet occupies several adjacent places.
      if (table !== before) yield table;
      before = table;
    }
  }

  #makeRoom(hash: number): void {
    const table = this.tableOf(hash);
    if (table.isLargest && this.#maySplit(table)) this.#split(hash, table);
    else if (table.capacity === 0 && this.#firstSlots > 0) {
      this.#put(hash, table, [HashTable.withRoomFor(this.#firstSlots, table.depth)]);
    } else this.#put(hash, table, [table.grown()]);
  }

  /** Limits splitting, because many keys with the same hash would otherwise be split forever in vain. */
  #maySplit(table: HashTable): boolean {
    if (table.depth < this.#bits) return true;
    return this.#bits < bitsMax && this.#directory.length < Math.max(64, this.#entries >>> 9);
  }

  #split(hash: number, table: HashTable): void {
    if (table.depth === this.#bits) {
      this.#directory = this.#directory.flatMap((each) => [each, each]);
      this.#bits += 1;
    }
    this.#put(hash, table, table.halves());
  }

  /** Replaces one table with others, which share its hashes equally. */
  #put(hash: number, table: HashTable, by: readonly HashTable[]): void {
    const span = 2 ** (this.#bits - table.depth);
    const first = table.depth === 0 ? 0 : (hash >>> (32 - table.depth)) * span;
    const each = span / by.length;
    for (let place = 0; place < span; place += 1)
      this.#directory[first + place] = by[Math.floor(place / each)]!;
    if (table.capacity > 0) this.#bytes -= table.bytes;
    for (const next of by) if (next.capacity > 0) this.#bytes += next.bytes;
  }
}

/** Tables that are sized in advance aim at this load, because some will get more than their share. */
const expectedLoad = 0.65;

/** Above this load, entries lie far from their first slots. */
const crowdedLoad = 0.85;

/** Fewer entries say too little about the density of their neighbours. */
const sampleEntriesMin = 64;

/** A directory of 2^24 tables stands for 10^11 keys. */
const bitsMax = 24;
