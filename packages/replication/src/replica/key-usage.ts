import type { HashRange } from '@kv/storage';

import { memoryBytesPerUsageByte, usageBytesMax, usageBytesMin } from '../limits.js';

/** The evicting owner asks the others, because a read does not reach every owner. */
export interface UsageQuestion {
  /** The hashes of the keys that the evicting owner has not seen used. */
  readonly candidates: readonly number[];
  readonly passed: readonly HashRange[];
}

/**
 * Remembers which keys were used since the hand last passed them. It has one bit for each small range of hashes, so a key may
 * pass for used because of a neighbour. The bits are kept in memory only.
 */
export class KeyUsage {
  readonly #bytes: Uint8Array;
  /** A hash that is shifted right by this many bits is the number of its bit. */
  readonly #shift: number;

  constructor(memoryBytesMax: number) {
    const wanted = Math.min(Math.max(memoryBytesMax / memoryBytesPerUsageByte, usageBytesMin), usageBytesMax);
    const exponent = Math.ceil(Math.log2(wanted));
    this.#bytes = new Uint8Array(2 ** exponent);
    this.#shift = 32 - exponent - 3;
  }

  note(keyHash: number): void {
    const bit = keyHash >>> this.#shift;
    this.#bytes[bit >>> 3]! |= 1 << (bit & 7);
  }

  has(keyHash: number): boolean {
    const bit = keyHash >>> this.#shift;
    return (this.#bytes[bit >>> 3]! & (1 << (bit & 7))) !== 0;
  }

  /** Returns the candidates that were used here, and lets the hand of the evicting owner pass. */
  answer({ candidates, passed }: UsageQuestion): number[] {
    const used = candidates.filter((keyHash) => this.has(keyHash));
    for (const range of passed) this.clear(range);
    return used;
  }

  /** Clears whole bytes. A byte that reaches beyond the range is left to the next range, whose keys are not judged yet. */
  clear({ first, last }: HashRange): void {
    const hashesPerByte = 2 ** (this.#shift + 3);
    this.#bytes.fill(0, Math.floor(first / hashesPerByte), Math.floor((last + 1) / hashesPerByte));
  }
}
