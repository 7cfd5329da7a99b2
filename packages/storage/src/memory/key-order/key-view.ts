import type { RecordView } from '../../record/record.js';
import { compareBytes } from '../../record/compare-bytes.js';
import type { KeyOrder } from './key-order.js';
import type { KeyRange } from './key-range.js';
import type { FrozenState } from '../frozen-state.js';

/**
 * A range of the records of a frozen state, read in order while writes go on: the keys that are there now, merged with those that
 * went since, each with the record that it had.
 */
export class KeyView {
  readonly #state: FrozenState;
  readonly #orderOf: () => KeyOrder;
  readonly #range: KeyRange;
  readonly #partition: number;
  #last: Uint8Array | undefined;
  #done = false;

  /** @param orderOf the order of all keys, or of those in the partition, which may be made anew at any time */
  constructor(state: FrozenState, orderOf: () => KeyOrder, range: KeyRange, partition = 0) {
    this.#state = state;
    this.#orderOf = orderOf;
    this.#range = range;
    this.#partition = partition;
    state.retain();
  }

  get done(): boolean {
    return this.#done;
  }

  /** Does one slice of the work that precedes the first `next`. Returns whether that work is finished. */
  prepare(): boolean {
    return this.#done || this.#orderOf().prepare();
  }

  /** Returns at most `count` further records. More may follow even if none is returned, so check `done`. */
  next(count: number): RecordView[] {
    if (this.#done) return [];
    const records: RecordView[] = [];
    let looked = 0;
    for (const key of this.#keys()) {
      const found = this.#state.find(key);
      if (found !== undefined) records.push(found.memory.viewAt(found.location));
      looked += 1;
      if (records.length < count && looked < 4 * count) continue;
      // Copy the key, because its place in the list may be gone by the next call.
      this.#last = key.slice();
      return records;
    }
    this.close();
    return records;
  }

  close(): void {
    if (this.#done) return;
    this.#done = true;
    this.#state.release();
  }

  /** Yields, in order, the keys that exist now and those that were removed since the state was frozen. */
  *#keys(): Generator<Uint8Array, void> {
    const present = this.#range.in(this.#orderOf().keys(), this.#last);
    const gone = this.#range.in(this.#state.goneFrom(this.#partition), this.#last);
    const sign = this.#range.reverse ? -1 : 1;
    let a = present.next().value;
    let b = gone.next().value;
    while (a !== undefined || b !== undefined) {
      const order = a === undefined ? 1 : b === undefined ? -1 : sign * compareBytes(a, b);
      yield order <= 0 ? a! : b!;
      if (order <= 0) a = present.next().value;
      if (order >= 0) b = gone.next().value;
    }
  }
}
