import { Buffer } from 'node:buffer';

/**
 * Copies of keys outside of the JavaScript heap, each named by one word: for lists of keys in order, which must not depend
 * on where records lie. Each chunk is twice as long as the one before: a store has an arena for each of a thousand partitions,
 * most of them with a handful of keys.
 */
export class KeyArena {
  readonly #chunks: Uint8Array[] = [];
  /** The used part of the last chunk, in units of 4 bytes. */
  #used = 0;
  #room = 0;
  #bytes = 0;
  /** The freed places, by their size in units. */
  readonly #free = new Map<number, number[]>();

  get bytes(): number {
    return this.#bytes;
  }

  /** @returns a reference, which is never 0 */
  add(bytes: Uint8Array, start = 0, length = bytes.length): number {
    const units = unitsOf(length);
    const ref = (this.#free.size === 0 ? undefined : this.#free.get(units)?.pop()) ?? this.#allocate(units);
    const chunk = this.#chunks[ref >>> unitBits]!;
    let at = (ref & unitMask) << 2;
    chunk[at] = length;
    chunk[at + 1] = length >>> 8;
    at += 2;
    if (length > copiedInLoopBytesMax) chunk.set(bytes.subarray(start, start + length), at);
    else for (let index = 0; index < length; index += 1) chunk[at + index] = bytes[start + index]!;
    return ref;
  }

  /** Returns the reference of the copy. */
  copyTo(other: KeyArena, ref: number): number {
    return other.add(this.#chunks[ref >>> unitBits]!, ((ref & unitMask) << 2) + 2, this.lengthOf(ref));
  }

  remove(ref: number): void {
    const units = unitsOf(this.lengthOf(ref));
    const free = this.#free.get(units);
    if (free === undefined) this.#free.set(units, [ref]);
    else free.push(ref);
  }

  /** Returns a view, which is valid only until the key is removed. */
  get(ref: number): Uint8Array {
    const chunk = this.#chunks[ref >>> unitBits]!;
    const at = (ref & unitMask) << 2;
    return new Uint8Array(chunk.buffer, at + 2, chunk[at]! | (chunk[at + 1]! << 8));
  }

  lengthOf(ref: number): number {
    const chunk = this.#chunks[ref >>> unitBits]!;
    const at = (ref & unitMask) << 2;
    return chunk[at]! | (chunk[at + 1]! << 8);
  }

  /** Returns `digitBytes` bytes as one number. Each counts one more than its value, so that a prefix sorts before longer keys. */
  digitAt(ref: number, start: number): number {
    const chunk = this.#chunks[ref >>> unitBits]!;
    const at = (ref & unitMask) << 2;
    const length = chunk[at]! | (chunk[at + 1]! << 8);
    let digit = 0;
    for (let index = start; index < start + digitBytes; index += 1)
      digit = 257 * digit + (index < length ? chunk[at + 2 + index]! + 1 : 0);
    return digit;
  }

  /** Returns a negative number if the key comes before `other`. */
  compare(ref: number, other: Uint8Array): number {
    const chunk = this.#chunks[ref >>> unitBits]!;
    const start = (ref & unitMask) << 2;
    const length = chunk[start]! | (chunk[start + 1]! << 8);
    const shared = length < other.length ? length : other.length;
    const looped = shared < comparedInLoopBytesMax ? shared : comparedInLoopBytesMax;
    for (let index = 0; index < looped; index += 1) {
      const difference = chunk[start + 2 + index]! - other[index]!;
      if (difference !== 0) return difference;
    }
    return looped === shared ? length - other.length : Buffer.compare(this.get(ref), other);
  }

  /** Returns the length of two keys' common prefix, which is known to be at least `min`. `max` must not exceed the first key's length. */
  sharedBytes(ref: number, other: number, min: number, max: number): number {
    const chunk = this.#chunks[ref >>> unitBits]!;
    const start = ((ref & unitMask) << 2) + 2;
    const otherChunk = this.#chunks[other >>> unitBits]!;
    const otherStart = ((other & unitMask) << 2) + 2;
    const end = Math.min(max, this.lengthOf(other));
    let shared = min;
    while (shared < end && chunk[start + shared] === otherChunk[otherStart + shared]) shared += 1;
    return shared;
  }

  #allocate(units: number): number {
    if (this.#used + units > this.#room) this.#addChunk(units);
    const ref = (((this.#chunks.length - 1) << unitBits) | this.#used) >>> 0;
    this.#used += units;
    return ref;
  }

  #addChunk(unitsMin: number): void {
    const isFirst = this.#chunks.length === 0;
    this.#room = Math.min(Math.max(2 * this.#room, unitsFirst, unitsMin + 1), unitsPerChunk);
    this.#chunks.push(new Uint8Array(this.#room * 4));
    this.#bytes += this.#room * 4;
    // Skip the first unit, because 0 is not a valid reference.
    this.#used = isFirst ? 1 : 0;
  }
}

/** This many digits of base 257 fit into a double. */
export const digitBytes = 6;

const copiedInLoopBytesMax = 64;

/** A native comparison takes over if keys have this much in common. The statuses of transactions share more than a kilobyte. */
const comparedInLoopBytesMax = 128;

const unitBits = 16;
const unitMask = (1 << unitBits) - 1;
/** The size of the largest chunk. */
const unitsPerChunk = 1 << unitBits;
const unitsFirst = 256;

/** The size includes the two bytes that hold the key's length. */
function unitsOf(keyBytes: number): number {
  return (keyBytes + 2 + 3) >>> 2;
}
