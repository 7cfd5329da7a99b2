/** Two ways to visit keys while writes go on. Both yield after each slice of the work. */
import { fixedBytes } from '../../record/record-layout.js';
import type { HashRange } from '../index/hash-range.js';
import { locationsIn } from '../index/locations-in.js';
import type { ReadableMemory } from '../readable-memory.js';
import { flagsAt, headerWords, isPromiseAt, keyBytesAt } from '../records/record-words.js';
import { type Segment, wordOf } from '../records/segment.js';

/** Takes the key of `length` bytes at `start`, which is valid only during the call. */
export type KeyVisitor = (bytes: Uint8Array, start: number, length: number) => void;

/** Work that yields after each slice of a few milliseconds at most. */
export type Slices = Generator<undefined, void>;

/**
 * Visits the keys of all records as they lie in memory, which takes a tenth of the time of a walk through the index. It follows each
 * segment to its current end. So every key that exists when the walk ends was visited, and one that was written or moved meanwhile may have
 * been visited twice.
 */
export function* walkAllKeys({ space }: ReadableMemory, visit: KeyVisitor): Slices {
  const offsets = new WeakMap<Segment, number>();
  const walk = (segment: Segment, recordsMax: number): number => {
    let offset = offsets.get(segment) ?? 0;
    let records = 0;
    for (; records < recordsMax && offset < segment.usedBytes; records += 1) {
      const next = segment.next(offset);
      if (next > 0 && !segment.isDead(offset) && !isPromiseAt(segment.words, offset >>> 2))
        visitRecord(segment, offset >>> 2, visit);
      offset = Math.abs(next);
    }
    if (records > 0) offsets.set(segment, offset);
    return records;
  };
  for (let { appended } = space; ;) {
    // A slice takes more than has come since the last one, or it would never catch up with a writer of large batches.
    let left = recordsPerSlice + ((space.appended - appended) * 8) / fixedBytes;
    ({ appended } = space);
    for (const segment of space.segments) if (segment !== undefined && left > 0) left -= walk(segment, left);
    if (left > 0) return;
    yield;
  }
}

/** Visits each key of a range of hashes that exists throughout the walk, once. */
export function* walkHashes(memory: ReadableMemory, hashes: HashRange, visit: KeyVisitor): Slices {
  for (let range = hashes; range.first <= range.last;) {
    const { locations, rest } = locationsIn(memory, range, hashesPerSlice);
    for (const location of locations) visitRecord(memory.segmentAt(location), wordOf(location), visit);
    range = rest;
    yield;
  }
}

function visitRecord({ bytes, words }: Segment, record: number, visit: KeyVisitor): void {
  visit(bytes, (record + headerWords(flagsAt(words, record))) << 2, keyBytesAt(words, record));
}

const recordsPerSlice = 16_384;

/** These records are prefetched together. More would not stay in the CPU caches. */
const hashesPerSlice = 256;
