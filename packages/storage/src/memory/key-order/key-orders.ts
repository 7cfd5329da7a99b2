import { hashesOfPartition } from '../index/hash-range.js';
import { KeyOrder } from './key-order.js';
import type { KeyObserver } from '../key-observers.js';
import type { ReadableMemory } from '../readable-memory.js';
import { keyHashWord } from '../records/record-words.js';
import { wordOf } from '../records/segment.js';

/** Holds the key orders that were requested, for the whole store or for single partitions. */
export class KeyOrders implements KeyObserver {
  /** Keeps the order of the whole store even if nobody uses it. */
  keepsWhole = false;
  readonly #memory: ReadableMemory;
  #whole: KeyOrder | undefined;
  readonly #partitions = new Map<number, KeyOrder>();
  readonly #shift: number;

  constructor(memory: ReadableMemory) {
    this.#memory = memory;
    this.#shift = Math.clz32(memory.partitions) + 1;
  }

  get bytes(): number {
    let bytes = this.#whole?.bytes ?? 0;
    for (const order of this.#partitions.values()) bytes += order.bytes;
    return bytes;
  }

  /**
   * Unlike `whole()`, this does not begin an order. One that is begun and never prepared would collect every
   * added or removed key forever.
   */
  get isWholeReady(): boolean {
    return this.#whole?.isReady === true;
  }

  whole(): KeyOrder {
    this.#observe();
    return (this.#whole ??= new KeyOrder(this.#memory));
  }

  ofPartition(partition: number): KeyOrder {
    this.#observe();
    let order = this.#partitions.get(partition);
    if (order === undefined) {
      order = new KeyOrder(this.#memory, hashesOfPartition(partition, this.#memory.partitions));
      this.#partitions.set(partition, order);
    }
    return order;
  }

  /** Frees the partition's order. It is made again when somebody asks. */
  release(partition: number): void {
    if (this.#partitions.delete(partition)) this.#stopObservingIfUnused();
  }

  changed(previous: number, next: number): void {
    if (previous !== 0 && next !== 0) return;
    if (this.#whole !== undefined) {
      this.#whole.changed(previous, next);
      if (this.#whole.forsaken && !this.keepsWhole) this.#whole = undefined;
    }
    if (this.#partitions.size > 0) this.#changedInPartition(previous, next);
    this.#stopObservingIfUnused();
  }

  #stopObservingIfUnused(): void {
    if (this.#whole === undefined && this.#partitions.size === 0) this.#memory.observers.remove(this);
  }

  #changedInPartition(previous: number, next: number): void {
    const location = next === 0 ? previous : next;
    const hash = this.#memory.wordsAt(location)[wordOf(location) + keyHashWord]!;
    const partition = this.#shift === 32 ? 0 : hash >>> this.#shift;
    const order = this.#partitions.get(partition);
    if (order === undefined) return;
    order.changed(previous, next);
    if (order.forsaken) this.#partitions.delete(partition);
  }

  #observe(): void {
    if (this.#whole === undefined && this.#partitions.size === 0) this.#memory.observers.add(this);
  }
}
