import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import type { HashRange } from '../memory/index/hash-range.js';
import { locationsIn } from '../memory/index/locations-in.js';
import { flagsAt, hasIntentAt, keyHashWord, lengthAt } from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import { encodeRecord } from '../record/encode-record.js';
import type { LogPosition } from '../record/log-position.js';
import { remainderFlag, tombstoneFlag } from '../record/record-layout.js';
import type { CopiedHashPage, RangePage, RangePageBounds } from './engine.js';

export function copyHashPage(
  memory: SegmentedMemory,
  range: HashRange,
  bounds: RangePageBounds,
): CopiedHashPage {
  const page = new PageBuilder(memory, bounds);
  let rest = range;
  while (rest.first <= rest.last && page.count < bounds.recordsMax) {
    const found = locationsIn(memory, rest, Math.min(fetchedAhead, bounds.recordsMax - page.count));
    const leftOut = found.locations.find((location) => !page.add(location));
    if (leftOut !== undefined) {
      rest = { first: memory.wordsAt(leftOut)[wordOf(leftOut) + keyHashWord]! >>> 0, last: rest.last };
      break;
    }
    ({ rest } = found);
  }
  return { ...page.build({ more: rest.first <= rest.last }), rest };
}

/** Collects the locations of records, and copies them once their total size is known. */
export class PageBuilder {
  readonly #memory: SegmentedMemory;
  readonly #bytesMax: number;
  readonly #omitValues: boolean;
  readonly #locations: number[] = [];
  /** Holds, by location, the copies without a value that replace records with large values. */
  readonly #emptied = new Map<number, Uint8Array>();
  #valuesLeft: number;
  #bytes = 0;
  #position = 0;
  /** The prefetched words end up here, or the compiler would remove the loads. */
  #touched = 0;

  constructor(
    memory: SegmentedMemory,
    { bytesMax, valuesMax = Infinity, omitValues = false }: RangePageBounds,
  ) {
    this.#memory = memory;
    this.#omitValues = omitValues;
    this.#bytesMax = bytesMax;
    this.#valuesLeft = valuesMax;
  }

  get count(): number {
    return this.#locations.length;
  }

  /** @returns false if the record does not fit; the first one always fits */
  add(location: number): boolean {
    if (location === 0) return true;
    if (this.#valuesLeft <= 0 && this.count > 0) return false;
    const isEmptied = this.#omitValues && this.#isWorthEmptying(location);
    const length = isEmptied ? this.#empty(location) : this.#memory.lengthAt(location);
    if (this.#bytes + length > this.#bytesMax && this.count > 0) return false;
    this.#bytes += length;
    this.#locations.push(location);
    if (this.#valuesLeft < Infinity && this.#hasValue(location)) this.#valuesLeft -= 1;
    const position = this.#memory.positionAt(location);
    if (position > this.#position) this.#position = position;
    return true;
  }

  build({ more }: { readonly more: boolean }): RangePage {
    const words = new Int32Array(this.#bytes >>> 2);
    let at = 0;
    for (let start = 0; start < this.count; start += fetchedAhead) {
      const end = Math.min(start + fetchedAhead, this.count);
      this.#touch(start, end);
      for (let index = start; index < end; index += 1) at = this.#copy(this.#locations[index]!, words, at);
    }
    const records = new Uint8Array(words.buffer);
    return { records, count: this.count, more, position: this.#position as LogPosition };
  }

  #hasValue(location: number): boolean {
    const flags = flagsAt(this.#memory.wordsAt(location), wordOf(location));
    return (flags & (tombstoneFlag | remainderFlag)) === 0;
  }

  /** An intent stays whole, because only its value tells whether the key exists. */
  #isWorthEmptying(location: number): boolean {
    const memory = this.#memory;
    return (
      memory.valueBytesAt(location) > keptValueBytesMax &&
      !hasIntentAt(memory.wordsAt(location), wordOf(location))
    );
  }

  /** @returns the length of the record without its value */
  #empty(location: number): number {
    const { key, version, stamp, expiresAtMs } = this.#memory.viewAt(location);
    const record = encodeRecord({ key, value: noBytes, version, stamp, expiresAtMs });
    this.#emptied.set(location, record);
    return record.length;
  }

  /** Prefetches the middle and the end of each record before the first one is copied. */
  #touch(start: number, end: number): void {
    let sum = 0;
    for (let index = start; index < end; index += 1) {
      const words = this.#memory.wordsAt(this.#locations[index]!);
      const record = wordOf(this.#locations[index]!);
      const last = record + (lengthAt(words, record) >>> 2) - 1;
      sum ^= words[last]! ^ words[(record + last) >>> 1]!;
    }
    this.#touched ^= sum;
  }

  /** @returns the word offset for the next record */
  #copy(location: number, into: Int32Array, at: number): number {
    const emptied = this.#omitValues ? this.#emptied.get(location) : undefined;
    if (emptied !== undefined) {
      new Uint8Array(into.buffer).set(emptied, 4 * at);
      return at + (emptied.length >>> 2);
    }
    const from = this.#memory.wordsAt(location);
    const record = wordOf(location);
    // Records are whole words. For a short one, a loop is faster than a call to `set`.
    const length = lengthAt(from, record) >>> 2;
    if (length > wordsCopiedInLoop) into.set(from.subarray(record, record + length), at);
    else for (let word = 0; word < length; word += 1) into[at + word] = from[record + word]!;
    return at + length;
  }
}

const wordsCopiedInLoop = 128;

/** Copying and sending a value of this many bytes costs about as much as encoding its record anew. */
const keptValueBytesMax = 512;

const noBytes = new Uint8Array(0);
