import { digitBytes, type KeyArena } from './key-arena.js';
import type { Slices } from './walk-keys.js';

/**
 * Passes each distinct key to `emit`, in the order of their bytes. It reorders `refs`.
 *
 * This is radix quicksort ("Fast Algorithms for Sorting and Searching Strings", Bentley and Sedgewick, 1997). A digit is six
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
  pass: 'skip' | 'load' | 'split' | 'split equal';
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
  /** During a split, the digits before this index are below the pivot. */
  #less = 0;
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
      work += part.pass === 'skip' || part.pass === 'load' ? count * workPerMiss : count;
      if (part.high - part.low === 1) this.#emit(this.#refs[parts.pop()!.low]!);
      else if (part.pass === 'skip') this.#skip(part, count);
      else if (part.pass === 'load') this.#load(part, count);
      else if (part.high - part.low <= insertedMax) this.#insert(part);
      else this.#split(part, count);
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

  /** Moves the digits below a pivot to the front. If there are none, a second pass moves those that equal it. */
  #split(part: Part, count: number): void {
    const { low, high, depth, pass } = part;
    const refs = this.#refs;
    const digits = this.#digits;
    if (part.at === low) {
      // The pivot's place is scattered, because keys are often written in order, or in several ordered runs.
      this.#pivotShare = (this.#pivotShare + 0.618_033_988_749) % 1;
      this.#pivot =
        pass === 'split' ? digits[low + Math.floor(this.#pivotShare * (high - low))]! : this.#pivot + 1;
      this.#less = low;
    }
    const pivot = this.#pivot;
    let less = this.#less;
    // Every key is swapped, because a branch that the CPU cannot predict costs more than that.
    for (let index = part.at, end = index + count; index < end; index += 1) {
      const digit = digits[index]!;
      const ref = refs[index]!;
      digits[index] = digits[less]!;
      refs[index] = refs[less]!;
      digits[less] = digit;
      refs[less] = ref;
      less += Number(digit < pivot);
    }
    this.#less = less;
    part.at += count;
    if (part.at < high) return;
    this.#parts.pop();
    this.#push(less, high, depth, less === low ? 'split equal' : 'split');
    if (pass === 'split') this.#push(low, less, depth, 'split');
    else this.#pushEqual(low, less, depth);
  }

  /** Orders the digits of a short part by insertion sort. */
  #insert({ low, high, depth }: Part): void {
    const refs = this.#refs;
    const digits = this.#digits;
    for (let index = low + 1; index < high; index += 1) {
      const digit = digits[index]!;
      const ref = refs[index]!;
      let at = index;
      for (; at > low && digits[at - 1]! > digit; at -= 1) {
        digits[at] = digits[at - 1]!;
        refs[at] = refs[at - 1]!;
      }
      digits[at] = digit;
      refs[at] = ref;
    }
    this.#parts.pop();
    for (let start = high - 1, end = high; start >= low; start -= 1) {
      if (start > low && digits[start - 1] === digits[start]) continue;
      this.#pushEqual(start, end, depth);
      end = start;
    }
  }

  /** Keys with the same digit are sorted by their next one. If they end within this one, they are the same key. */
  #pushEqual(low: number, high: number, depth: number): void {
    const isOneKey = this.#arena.lengthOf(this.#refs[low]!) < depth + digitBytes;
    this.#push(low, isOneKey ? low + 1 : high, depth + digitBytes, 'skip');
  }

  #push(low: number, high: number, depth: number, pass: Part['pass']): void {
    if (low < high) this.#parts.push({ low, high, depth, pass, at: low });
  }
}

/** Work is counted in comparisons of digits. A slice takes about a millisecond. */
const workPerSlice = 131_072;
const workPerMiss = 16;
const keysPerStep = 2_048;
const insertedMax = 16;
