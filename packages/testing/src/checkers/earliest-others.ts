import { firstIndexWhere } from './binary-search.js';
import type { ReadOperation } from './history.js';
import { isStrong, type KeyHistory } from './key-history.js';

/**
 * Finds the read that ended first among the strong reads that began after a given moment and
 * did not see a given write.
 */
export class EarliestOthers {
  readonly #reads: readonly ReadOperation[];
  /** Holds, for each read, the index of the write whose value it saw, or -1. */
  readonly #seen: Int32Array;
  /**
   * Among the reads from an index on, `#first` is the one that ended first, and `#second` the first to end
   * that saw a different write.
   */
  readonly #first: Int32Array;
  readonly #second: Int32Array;

  constructor({ reads, valuesRead }: KeyHistory) {
    this.#reads = reads;
    const seen = (this.#seen = valuesRead);
    const first = (this.#first = new Int32Array(reads.length + 1).fill(-1));
    const second = (this.#second = new Int32Array(reads.length + 1).fill(-1));
    const endOf = (index: number): number => (index < 0 ? Infinity : reads[index]!.endedMs);
    for (let index = reads.length - 1; index >= 0; index -= 1) {
      const best = first[index + 1]!;
      const next = second[index + 1]!;
      const isSame = best >= 0 && seen[best] === seen[index];
      const endedMs = isStrong(reads[index]!) ? endOf(index) : Infinity;
      if (endedMs < endOf(best)) {
        first[index] = index;
        second[index] = isSame ? next : best;
      } else {
        first[index] = best;
        second[index] = !isSame && endedMs < endOf(next) ? index : next;
      }
    }
  }

  endedFirst(afterMs: number, write: number): ReadOperation | undefined {
    const low = firstIndexWhere(this.#reads, ({ beganMs }) => beganMs > afterMs);
    const best = this.#first[low]!;
    if (best < 0) return undefined;
    return this.#reads[this.#seen[best] === write ? this.#second[low]! : best];
  }
}
