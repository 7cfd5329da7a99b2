import type { HashRange } from '../index/hash-range.js';
import type { KeyObserver } from '../key-observers.js';
import type { ReadableMemory } from '../readable-memory.js';
import { keyAt } from '../records/record-words.js';
import { wordOf } from '../records/segment.js';
import { KeyArena } from './key-arena.js';
import { OrderedKeys } from './ordered-keys.js';
import { sortKeys } from './sort-keys.js';
import { type KeyVisitor, type Slices, walkAllKeys, walkHashes } from './walk-keys.js';

/**
 * Keeps keys in byte order. The order is built in slices on the first request, and maintained from then on. A store that never scans pays
 * nothing.
 *
 * To build it, the keys are copied and sorted, and those that were added or removed meanwhile are replayed.
 */
export class KeyOrder implements KeyObserver {
  readonly #memory: ReadableMemory;
  readonly #hashes: HashRange | undefined;
  /** Holds the unsorted keys. The sort copies them once more, so that keys that are read in order are adjacent in memory. */
  #arena = new KeyArena();
  #keys = new OrderedKeys();
  #building: Slices | undefined;
  /** The keys that were added or removed while the order is being built, oldest first. A removed key's reference is negated. */
  #missed: number[] = [];
  #changesUnused = 0;

  /** @param hashes the range whose keys are kept; without it, those of all records are */
  constructor(memory: ReadableMemory, hashes?: HashRange) {
    this.#memory = memory;
    this.#hashes = hashes;
    this.#building = this.#build();
  }

  get bytes(): number {
    return this.#keys.bytes + this.#arena.bytes;
  }

  get isReady(): boolean {
    return this.#building === undefined;
  }

  /** Is true if so many keys have changed since the last use that the order is not worth maintaining. */
  get forsaken(): boolean {
    return this.#changesUnused > changesUnusedMin && this.#changesUnused > this.#keys.size;
  }

  /** Does one slice of the work, and returns whether the order is ready. */
  prepare(): boolean {
    // A build that has thrown, for lack of memory, has ended too. It must not pass for complete.
    if (this.#building?.next().done === true && !this.isReady) this.#building = this.#build();
    return this.isReady;
  }

  /** Returns the ordered keys, and first finishes building them synchronously if necessary. */
  keys(): OrderedKeys {
    while (!this.prepare());
    this.#changesUnused = 0;
    return this.#keys;
  }

  changed(previous: number, next: number): void {
    if (previous !== 0 && next !== 0) return;
    const location = next === 0 ? previous : next;
    const key = keyAt(this.#memory.wordsAt(location), wordOf(location));
    if (!this.isReady) {
      this.#missed.push(next === 0 ? -this.#arena.add(key) : this.#arena.add(key));
      return;
    }
    this.#changesUnused += 1;
    if (next === 0) this.#keys.delete(key);
    else this.#keys.insert(key);
  }

  *#build(): Slices {
    const memory = this.#memory;
    const arena = this.#arena;
    const hashes = this.#hashes;
    const keys = (this.#keys = new OrderedKeys());
    // There is room for keys that come meanwhile, because growing a list of millions would be a pause.
    let refs = new Uint32Array(16 + (hashes === undefined ? Math.floor(1.25 * memory.index.entries) : 0));
    let count = 0;
    const collect: KeyVisitor = (bytes, start, length) => {
      if (count === refs.length) {
        const grown = new Uint32Array(2 * count);
        grown.set(refs);
        refs = grown;
      }
      refs[count++] = arena.add(bytes, start, length);
    };
    yield* hashes === undefined
      ? walkAllKeys(memory, collectedAtOnce, collect)
      : walkHashes(memory, hashes, collect);
    yield* sortKeys(arena, refs.subarray(0, count), (ref) => keys.push(arena.copyTo(keys.arena, ref)));
    yield* this.#catchUp();
    this.#arena = new KeyArena();
    this.#missed = [];
    this.#building = undefined;
  }

  /** Each slice leaves fewer changes than the one before, however many have come since. */
  *#catchUp(): Slices {
    const missed = this.#missed;
    for (let at = 0, left = missed.length; left > 0;) {
      yield;
      left = Math.max(0, left - caughtUpAtOnce);
      for (; at < missed.length - left; at += 1) {
        const ref = missed[at]!;
        if (ref > 0) this.#keys.insert(this.#arena.get(ref));
        else this.#keys.delete(this.#arena.get(-ref));
      }
    }
  }
}

/** These keep a slice at a few milliseconds at most. */
const collectedAtOnce = 4096;
const caughtUpAtOnce = 1024;

/** Up to this many changes, maintaining an unused order costs too little to matter. */
const changesUnusedMin = 10_000;
