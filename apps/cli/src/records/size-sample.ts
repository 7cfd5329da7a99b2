import { indexBytesPerKey, memoryBytesOf } from '@kv/cli-core';
import { hashKey } from '@kv/storage';

import type { RecordLine } from '../record-line.js';

/** A sampled key, and the memory of all the keys for which it stands. */
export interface SampledKey {
  readonly key: Buffer;
  readonly memoryBytes: number;
}

/** At least half of this many keys stay in the sample, so a sum over them errs by about one percent. */
const keysMax = 16_384;

/**
 * Estimates the memory that an input needs on the nodes, without holding all its keys. A sum over the lines
 * would not do, because a later line of a key replaces the earlier ones.
 *
 * A key's chance to be in the sample grows with its size, and is certain from a threshold on. Its hash draws
 * the lot, so all lines of a key draw the same.
 */
export class SizeSample {
  /** The keys are stored by their hashes. */
  readonly #keys = new Map<number, SampledKey>();
  #thresholdBytes = 1;

  /** Notes the newest record of a key. One without a value deletes the key. */
  set({ key, value, expiresAtMs }: RecordLine): void {
    const hash = hashKey(key) | 0;
    const memoryBytes =
      value === undefined ? 0 : memoryBytesOf({ key, value, expiresAtMs }) + indexBytesPerKey;
    if (this.#isDrawn(hash, memoryBytes)) this.#keys.set(hash, { key: Buffer.from(key), memoryBytes });
    else this.#keys.delete(hash);
    while (this.#keys.size > keysMax) this.#thin();
  }

  keys(): SampledKey[] {
    return [...this.#keys.values()].map(({ key, memoryBytes }) => ({
      key,
      memoryBytes: Math.max(memoryBytes, this.#thresholdBytes),
    }));
  }

  /** The high bits of a hash select the partition, so the lot comes from the low ones. */
  #isDrawn(hash: number, memoryBytes: number): boolean {
    const lot = ((hash << 16) | (hash >>> 16)) >>> 0;
    return (lot / 2 ** 32) * this.#thresholdBytes < memoryBytes;
  }

  #thin(): void {
    this.#thresholdBytes *= 2;
    for (const [hash, { memoryBytes }] of this.#keys)
      if (!this.#isDrawn(hash, memoryBytes)) this.#keys.delete(hash);
  }
}
