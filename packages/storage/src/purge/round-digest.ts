import type { Timestamp } from '@kv/hlc';

import { purgeSliceRecords } from '../limits.js';
import { secondHashAt } from '../memory/digests.js';
import type { KeyObserver } from '../memory/key-observers.js';
import {
  hasIntentAt,
  isCommittedStatusAt,
  keyAt,
  keyHashWord,
  timestampAt,
  wholeChecksumAt,
} from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import { SegmentWalk } from '../memory/records/segment-walk.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import { partitionOfHash } from '../record/record.js';
import { isPurgedAt } from './is-purged.js';
import type { RoundDigests, RoundLeftovers } from './purging.js';

interface Floors {
  readonly floor: Timestamp;
  /** Holds the floor of each partition. */
  readonly purgedBelow: readonly Timestamp[];
}

/**
 * The digests of the moment of this call, taken in slices while writes go on. A change that the walk has yet to meet is undone in
 * the sums beforehand. So writes pay for purging only while a walk lasts.
 */
export async function takeRoundDigests(
  memory: SegmentedMemory,
  floors: Floors,
  betweenSlices: () => Promise<void>,
): Promise<RoundDigests & RoundLeftovers> {
  const walk = new DigestWalk(memory, floors);
  memory.observers.add(walk);
  try {
    while (walk.step()) await betweenSlices();
    return { ...walk.digests, leftovers: walk.leftovers };
  } finally {
    memory.observers.remove(walk);
  }
}

class DigestWalk implements KeyObserver {
  readonly digests: RoundDigests;
  readonly leftovers: Uint8Array[] = [];
  readonly #memory: SegmentedMemory;
  readonly #floors: Floors;
  readonly #walk: SegmentWalk;

  constructor(memory: SegmentedMemory, floors: Floors) {
    const { partitions } = memory;
    this.digests = { below: new Uint32Array(2 * partitions), newerKeys: new Uint32Array(partitions) };
    this.#memory = memory;
    this.#floors = floors;
    this.#walk = new SegmentWalk(memory.space, (location) => this.#add(location, 1));
  }

  /** @returns whether there is more to do */
  step(): boolean {
    return this.#walk.step(purgeSliceRecords);
  }

  /** A new location is always ahead of the walk, because records are only added at the ends of segments. */
  changed(previous: number, next: number): void {
    if (previous !== 0 && this.#walk.isAhead(previous)) this.#add(previous, 1);
    if (next !== 0) this.#add(next, -1);
  }

  moved(from: number, to: number): void {
    this.changed(from, to);
  }

  #add(location: number, sign: 1 | -1): void {
    const words = this.#memory.wordsAt(location);
    const record = wordOf(location);
    const keyHash = words[record + keyHashWord]! >>> 0;
    const partition = partitionOfHash(keyHash, this.#memory.partitions);
    const { below, newerKeys } = this.digests;
    if (timestampAt(words, record) >= this.#floors.floor) newerKeys[partition]! += sign * spread(keyHash);
    else if (!isPurgedAt(words, record, this.#floors.purgedBelow[partition]!)) {
      if (sign === 1 && (hasIntentAt(words, record) || isCommittedStatusAt(words, record)))
        this.leftovers.push(keyAt(words, record).slice());
      const checksum = wholeChecksumAt(words, record);
      below[2 * partition]! += sign * checksum;
      below[2 * partition + 1]! += sign * secondHashAt(words, record, checksum);
    }
  }
}

/** Hashes of one partition share their top bits: their plain sums would be equal by chance too often. */
function spread(keyHash: number): number {
  const mix = Math.imul(~keyHash, 0x9e3779b1);
  return Math.imul(mix ^ (mix >>> 15), 0x85ebca77);
}
