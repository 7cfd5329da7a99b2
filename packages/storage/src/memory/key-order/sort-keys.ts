import { digitBytes, type KeyArena } from './key-arena.js';
import type { Slices } from './walk-keys.js';

/**
 * Passes each distinct key to `emit`, in the order of their bytes. It reorders `refs`.
 *
 * This is three-way radix quicksort ("Fast Algorithms for Sorting and Searching Strings", Bentley and Sedgewick, 1997). A digit is six
 * bytes, and is cached beside the key's reference. So a key costs a cache miss for each digit that tells it from others, and none for a
 * comparison.
 */
export function* sortKeys(arena: KeyArena, refs: Uint32Array, emit: (ref: number) => void): Slices {
  const sort = new KeySort(arena, refs, emit);
  while (sort.slice()) yield;
}

/** A part of the references, with the progress of its current pass. */
interface Part {
  readonly low: number;
  /** The bound is exclusive. */
  readonly high: number;
  /** The number of leading bytes that all its keys are known to share. */
  depth: number;
  pass: 'skip' | 'load' | 'split';
  at: number;
}

class KeySort {
  readonly #arena: KeyArena;
  readonly #refs: Uint32Array;
  readonly #digits: Float64Array;
  readonly #emit: (ref: number) => void;
  /** The unsorted parts. The last one has the least keys. */
  readonly #parts: Part[] = [];
  #sharedBytes = 0;
  #pivot = 0;
  /** During a split, the digits before `#less` are below the pivot, and those from `#greater` on are above it. */
  #less = 0;
  #greater = 0;
  #pivotShare = 0;

  constructor(arena: KeyArena, refs: Uint32Array, emit: (ref: number) => void) {
    this.#arena = arena;
    this.#refs = refs;
    this.#digits = new Float64Array(refs.length);
    this.#emit = emit;
    this.#push(0, refs.length, 0, 'skip');
  }

  /** Returns whether there is more to do. */
  slice(): boolean {
    const parts = this.#parts;
    for (let work = 0; work < workPerSlice && parts.length > 0;) {
      const part = parts[parts.length - 1]!;
      const count = Math.min(part.high - part.at, keysPerStep);
      if (part.high - part.low === 1) this.#emit(this.#refs[parts.pop()!.low]!);
      else if (part.pass === 'skip') this.#skip(part, count);
      else if (part.pass === 'load') this.#load(part, count);
      else this.#split(part, count);
      work += part.pass === 'split' ? count + workPerMiss : count * workPerMiss;
    }
    return parts.length > 0;
  }

  /** Skips the bytes that all keys of the part share, so that a long common prefix takes one pass. */
  #skip(part: Part, count: number): void {
    const first = this.#refs[part.low]!;
    let shared = part.at === part.low ? this.#arena.lengthOf(first) : this.#sharedBytes;
    for (const end = part.at + count; part.at < end && shared > part.depth; part.at += 1)
      shared = this.#arena.sharedBytes(first, this.#refs[part.at]!, part.depth, shared);
    this.#sharedBytes = shared;
    if (part.at < part.high && shared > part.depth) return;
    part.depth = shared;
    part.pass = 'load';
    part.at = part.low;
  }

  #load(part: Part, count: number): void {
    for (const end = part.at + count; part.at < end; part.at += 1)
      this.#digits[part.at] = this.#arena.digitAt(this.#refs[part.at]!, part.depth);
    if (part.at < part.high) return;
    part.pass = 'split';
    part.at = part.low;
  }

  #split(part: Part, count: number): void {
    const { low, high, depth } = part;
    const digits = this.#digits;
    if (part.at === low) {
      // The pivot's place is scattered, because keys are often written in order, or in several ordered runs.
      this.#pivotShare = (this.#pivotShare + 0.618_033_988_749) % 1;
      this.#pivot = digits[low + Math.floor(this.#pivotShare * (high - low))]!;
      this.#less = low;
      this.#greater = high;
    }
    const pivot = this.#pivot;
    let less = this.#less;
    let greater = this.#greater;
    for (let index = part.at - (high - greater), left = count; left > 0; left -= 1) {
      if (digits[index]! < pivot) this.#swap(index++, less++);
      else if (digits[index]! > pivot) this.#swap(index, --greater);
      else index += 1;
    }
    this.#less = less;
    this.#greater = greater;
    part.at += count;
    if (part.at < high) return;
    // Keys that end within the same digit are the same key.
    const isOneKey = greater - less === 1 || this.#arena.lengthOf(this.#refs[less]!) < depth + digitBytes;
    this.#parts.pop();
    this.#push(greater, high, depth, 'split');
    this.#push(less, isOneKey ? less + 1 : greater, depth + digitBytes, 'skip');
    this.#push(low, less, depth, 'split');
  }

  #push(low: number, high: number, depth: number, pass: Part['pass']): void {
    if (low < high) this.#parts.push({ low, high, depth, pass, at: low });
  }

  #swap(a: number, b: number): void {
    const refs = this.#refs;
    const digits = this.#digits;
    const ref = refs[a]!;
    const digit = digits[a]!;
    refs[a] = refs[b]!;
    digits[a] = digits[b]!;
    refs[b] = ref;
    digits[b] = digit;
  }
}

/** Work is counted in comparisons of digits. A slice takes a millisecond or two. */
const workPerSlice = 131_072;
const workPerMiss = 8;
const keysPerStep = 2_048;
