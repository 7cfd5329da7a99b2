import { KeyArena } from './key-arena.js';
import { OrderedKeys } from './ordered-keys.js';
import { keyAt } from '../records/record-words.js';
import { wordOf } from '../records/segment.js';
import type { KeyObserver } from '../key-observers.js';
import type { ReadableMemory } from '../readable-memory.js';
import { sortKeys } from './sort-keys.js';

/**
 * Keeps the keys of a range of hashes in byte order. The order is built in slices on the first request, and
 * maintained from then on. A store that never scans pays nothing, and one that stops scanning stops paying
 * after as many changes as it has keys.
 *
 * To build it, keys are copied and sorted in runs of some thousands, the runs are merged, and the keys that
 * were added or removed meanwhile are replayed.
 */
export class KeyOrder implements KeyObserver {
  readonly #memory: ReadableMemory;
  /** Both ends are inclusive. */
  readonly #hashes: { readonly first: number; readonly last: number };
  /**
   * Holds the keys of the runs. Merging copies them once more, so that keys that are read in order are
   * adjacent in memory.
   */
  #arena = new KeyArena();
  readonly #keys = new OrderedKeys();
  #state: 'collecting' | 'merging' | 'catching up' | 'ready' = 'collecting';
  #nextHash: number;
  readonly #runs: Run[] = [];
  /** The keys that were added or removed while the order is being built, oldest first. */
  #missed: Missed[] = [];
  /** The length of `#missed` after the last slice. */
  #missedBefore = 0;
  #changesUnused = 0;

  constructor(memory: ReadableMemory, hashes: { readonly first: number; readonly last: number }) {
    this.#memory = memory;
    this.#hashes = hashes;
    this.#nextHash = hashes.first;
  }

  get bytes(): number {
    return this.#keys.bytes + this.#arena.bytes;
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  /** Is true if so many keys have changed since the last use that the order is not worth maintaining. */
  get forsaken(): boolean {
    return this.#changesUnused > changesUnusedMin && this.#changesUnused > this.#keys.size;
  }

  /** Does one slice of the work, and returns whether the order is ready. */
  prepare(): boolean {
    switch (this.#state) {
      case 'collecting':
        this.#collect();
        break;
      case 'merging':
        this.#merge();
        break;
      case 'catching up':
        this.#catchUp();
        break;
      case 'ready':
        return true;
    }
    this.#missedBefore = this.#missed.length;
    return false;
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
    if (this.#state !== 'ready') {
      this.#missed.push({ key: key.slice(), came: next !== 0 });
      return;
    }
    this.#changesUnused += 1;
    if (next === 0) this.#keys.delete(key);
    else this.#keys.insert(key);
  }

  #collect(): void {
    const { index } = this.#memory;
    const refs: number[] = [];
    let hash = this.#nextHash;
    for (const { words } of index.tablesFrom(hash)) {
      for (let word = 0; word < words.length; word += 2) {
        if (words[word + 1] === 0 || words[word]! >>> 0 < this.#nextHash) continue;
        // Never end a run between two keys with the same hash.
        if (words[word]! >>> 0 !== hash && refs.length >= runKeys) {
          this.#nextHash = words[word]! >>> 0;
          if (this.#nextHash > this.#hashes.last) this.#collected(refs);
          else this.#addRun(refs);
          return;
        }
        hash = words[word]! >>> 0;
        if (hash > this.#hashes.last) {
          this.#collected(refs);
          return;
        }
        const location = words[word + 1]!;
        refs.push(this.#arena.add(keyAt(this.#memory.wordsAt(location), wordOf(location))));
      }
    }
    this.#collected(refs);
  }

  #addRun(refs: readonly number[]): void {
    if (refs.length === 0) return;
    const run = Uint32Array.from(refs);
    sortKeys(this.#arena, run);
    this.#runs.push({ refs: run, at: 0 });
  }

  #collected(refs: readonly number[]): void {
    this.#addRun(refs);
    for (let at = (this.#runs.length >>> 1) - 1; at >= 0; at -= 1) this.#sift(at);
    this.#state = 'merging';
  }

  /** The runs are a heap by their next key: the least is at the top. */
  #merge(): void {
    for (let count = 0; count < mergedAtOnce; count += 1) {
      const run = this.#runs[0];
      if (run === undefined) {
        this.#state = 'catching up';
        this.#arena = new KeyArena();
        return;
      }
      this.#keys.push(this.#keys.arena.add(this.#arena.get(run.refs[run.at]!)));
      run.at += 1;
      if (run.at === run.refs.length) {
        const last = this.#runs.pop()!;
        if (last === run) continue;
        this.#runs[0] = last;
      }
      this.#sift(0);
    }
  }

  #sift(at: number): void {
    const runs = this.#runs;
    for (;;) {
      const left = 2 * at + 1;
      if (left >= runs.length) return;
      const least = left + 1 < runs.length && this.#isBelow(runs[left + 1]!, runs[left]!) ? left + 1 : left;
      if (!this.#isBelow(runs[least]!, runs[at]!)) return;
      [runs[at], runs[least]] = [runs[least]!, runs[at]!];
      at = least;
    }
  }

  #isBelow(a: Run, b: Run): boolean {
    return this.#arena.compareRefs(a.refs[a.at]!, b.refs[b.at]!) < 0;
  }

  /** A slice takes more than has come since the last one, or it would never catch up with a writer of large batches. */
  #catchUp(): void {
    const count = this.#missed.length - this.#missedBefore + caughtUpAtOnce;
    for (const { key, came } of this.#missed.splice(0, count)) {
      if (came) this.#keys.insert(key);
      else this.#keys.delete(key);
    }
    if (this.#missed.length === 0) this.#state = 'ready';
  }
}

interface Run {
  readonly refs: Uint32Array;
  /** The index of the next key to merge. */
  at: number;
}

interface Missed {
  readonly key: Uint8Array;
  readonly came: boolean;
}

/** These sizes keep each slice at a few milliseconds. */
const runKeys = 4096;
const mergedAtOnce = 4096;
const caughtUpAtOnce = 1024;

/** Up to this many changes, maintaining an unused order costs too little to matter. */
const changesUnusedMin = 10_000;
