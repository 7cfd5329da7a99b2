/**
 * A bounded sample of records or operations, in which the chance of an item is in proportion to its size ("Learn More, Sample Less",
 * Duffield, Lund and Thorup, 2005). An item is kept if its size is above the threshold times its draw, and then stands for at
 * least the threshold. So a large value is never missed among small ones. The threshold starts at 0, and rises whenever the sample is full.
 *
 * All copies of a key have the same draw. So the samples of all members merge into one in which each key counts once, whoever is missing.
 */
import type { SampleResponse } from '@kv/proto/internal';
import { type KeyName, keyNamed, nameOf } from '@kv/watch';

import { sampleBytesMax } from '../limits.js';

/** `sample.proto` describes the fields. */
export interface Item {
  readonly key: KeyName;
  readonly size: number;
  readonly draw: number;
  readonly isMarked: boolean;
}

/** An item, and the number of items that it stands for. That number is 1 if the item was certain to be kept. */
export interface Estimate extends Item {
  readonly weight: number;
}

type SampleMessage = Pick<SampleResponse, 'threshold' | 'items'>;

const itemOverheadBytes = 32;

export class KeySample {
  /** The largest of all items, whatever their draws, in falling order. */
  readonly largest: Item[] = [];
  readonly #largestMax: number;
  readonly #items = new Map<string, Item>();
  #bytes = 0;
  #threshold = 0;
  /** An item above this size belongs to `largest`. */
  #largeAbove: number;

  constructor({ largestMax }: { readonly largestMax: number }) {
    this.#largestMax = largestMax;
    this.#largeAbove = largestMax === 0 ? Infinity : 0;
  }

  /** The number of items in the sample, or undefined if it has all that were offered. */
  get sampled(): number | undefined {
    return this.#threshold === 0 ? undefined : this.#items.size;
  }

  /**
   * The size that a small item of the sample stands for. It is 0 while the sample has all that were offered.
   */
  get threshold(): number {
    return this.#threshold;
  }

  /** Returns false if `add` would ignore the item. */
  wants(size: number, draw: number): boolean {
    return this.#keeps(size, draw) || size > this.#largeAbove;
  }

  add(item: Item): void {
    if (item.size > this.#largeAbove) this.#addLargest(item);
    if (!this.#keeps(item.size, item.draw)) return;
    const id = `${item.draw} ${item.key}`;
    if (!this.#items.has(id)) this.#bytes += item.key.length + itemOverheadBytes;
    this.#items.set(id, item);
    while (this.#bytes > sampleBytesMax) this.#raiseTo(Math.max(1, 1.5 * this.#threshold));
  }

  merge({ threshold, items }: SampleMessage): void {
    if (threshold > this.#threshold) this.#raiseTo(threshold);
    for (const { key, size, draw, isMarked } of items) this.add({ key: nameOf(key), size, draw, isMarked });
  }

  toMessage(): SampleMessage {
    const items = this.estimates().map(({ key, size, draw, isMarked }) => ({
      key: keyNamed(key),
      size,
      draw,
      isMarked,
    }));
    return { threshold: this.#threshold, items };
  }

  estimates(): Estimate[] {
    const certain = new Set(this.largest.map(({ key }) => key));
    const estimateOf = ({ key, size, draw, isMarked }: Item): Estimate => {
      const weight = certain.has(key) ? 1 : Math.max(1, this.#threshold / size);
      return { key, size, draw, isMarked, weight };
    };
    const others = [...this.#items.values()].filter(({ key }) => !certain.has(key));
    return [...this.largest, ...others].map(estimateOf);
  }

  #keeps(size: number, draw: number): boolean {
    return size * 2 ** 32 > this.#threshold * (draw + 1);
  }

  #addLargest(item: Item): void {
    const { largest } = this;
    const known = largest.findIndex(({ key }) => key === item.key);
    largest[known < 0 ? largest.length : known] = item;
    largest.sort((a, b) => b.size - a.size).splice(this.#largestMax);
    this.#largeAbove = largest[this.#largestMax - 1]?.size ?? 0;
  }

  #raiseTo(threshold: number): void {
    this.#threshold = threshold;
    for (const [id, { key, size, draw }] of this.#items) {
      if (this.#keeps(size, draw)) continue;
      this.#items.delete(id);
      this.#bytes -= key.length + itemOverheadBytes;
    }
  }
}
