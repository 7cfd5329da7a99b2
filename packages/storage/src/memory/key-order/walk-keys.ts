/** Two ways to visit keys while writes go on. Both yield after each slice of the work. */
import type { HashRange } from '../index/hash-range.js';
import { locationsIn } from '../index/locations-in.js';
import type { ReadableMemory } from '../readable-memory.js';
import { flagsAt, headerWords, keyBytesAt } from '../records/record-words.js';
import { wordOf } from '../records/segment.js';
import { SegmentWalk } from '../records/segment-walk.js';

/** Takes the key of `length` bytes at `start`, which is valid only during the call. */
export type KeyVisitor = (bytes: Uint8Array, start: number, length: number) => void;

/** Work that yields after each slice of a few milliseconds at most. */
export type Slices = Generator<undefined, void>;

/** Visits each key that exists when the walk ends, at least once. */
export function* walkAllKeys(memory: ReadableMemory, recordsPerSlice: number, visit: KeyVisitor): Slices {
  const walk = new SegmentWalk(memory.space, (location) => visitKeyAt(memory, location, visit));
  while (walk.step(recordsPerSlice)) yield;
}

/** Visits each key of a range of hashes that exists throughout the walk, once. */
export function* walkHashes(memory: ReadableMemory, hashes: HashRange, visit: KeyVisitor): Slices {
  for (let range = hashes; range.first <= range.last;) {
    const { locations, rest } = locationsIn(memory, range, hashesPerSlice);
    for (const location of locations) visitKeyAt(memory, location, visit);
    range = rest;
    yield;
  }
}

function visitKeyAt(memory: ReadableMemory, location: number, visit: KeyVisitor): void {
  const { bytes, words } = memory.segmentAt(location);
  const record = wordOf(location);
  visit(bytes, (record + headerWords(flagsAt(words, record))) << 2, keyBytesAt(words, record));
}

/** These records are prefetched together. More would not stay in the CPU caches. */
const hashesPerSlice = 256;
