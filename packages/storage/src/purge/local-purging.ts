import { type Timestamp, zeroTimestamp } from '@kv/hlc';

import type { Checkpoints } from '../checkpoint/checkpoints.js';
import { OneAtATime } from '../files/one-at-a-time.js';
import type { PurgeFloors } from '../format/manifest.js';
import { purgeByIndexShareMax, purgedRecordWeight, purgeSliceRecords, purgeStepRecords } from '../limits.js';
import type { WriteAheadLog } from '../log/write-ahead-log.js';
import { hashesOfPartition } from '../memory/index/hash-range.js';
import { locationsIn } from '../memory/index/locations-in.js';
import type { ReadableMemory } from '../memory/readable-memory.js';
import { keyHashWord, timestampAt } from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import { SegmentWalk } from '../memory/records/segment-walk.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import { partitionOfHash } from '../record/record.js';
import { isPurgedAt } from './is-purged.js';
import type { Purging, RoundDigests, RoundLeftovers } from './purging.js';
import { takeRoundDigests } from './round-digest.js';

/** The floors that opening found, and a function that stores newer ones. */
export interface StoredFloors extends PurgeFloors {
  store(floors: PurgeFloors): Promise<void>;
}

export interface PurgingParts {
  readonly memory: SegmentedMemory;
  readonly log: WriteAheadLog;
  readonly checkpoints: Checkpoints;
  readonly floors: StoredFloors;
  /** Yields to the event loop. It rejects once the engine is closed. */
  readonly betweenSlices: () => Promise<void>;
  readonly onFreed: () => void;
}

/** The records, or the promises. */
type Kept = ReadableMemory & { forget(location: number): void };

/** Purged records stay in the files until the next checkpoint. The floors say which they are, so opening frees them again. */
export class LocalPurging implements Purging {
  floor: Timestamp;
  durableFloor: Timestamp;
  purgedRecords = 0;
  readonly #parts: PurgingParts;
  /** Holds the floor of each partition. */
  readonly #purgedBelow: Timestamp[];
  /** Holds `#purgedBelow` as of the last flush. */
  #flushed: readonly Timestamp[];
  #discards = 0;
  #discardsFlushed = 0;
  /** The number of records visited since the last yield to the event loop. */
  #visited = 0;
  readonly #writes = new OneAtATime();

  constructor(parts: PurgingParts) {
    const { purgeFloor = zeroTimestamp, purgedBelow = [] } = parts.floors;
    const length = parts.memory.partitions;
    this.#parts = parts;
    this.floor = this.durableFloor = purgeFloor;
    this.#flushed = Array.from({ length }, (_, partition) => purgedBelow[partition] ?? zeroTimestamp);
    this.#purgedBelow = [...this.#flushed];
  }

  get remainderBytes(): number {
    const { memory } = this.#parts;
    return memory.tombstoneBytes + memory.promises.liveBytes;
  }

  get unsettled(): number {
    return this.#parts.memory.unsettled;
  }

  /** Frees the purged records that recovery has read from the files again. */
  recover(): Promise<void> {
    return this.#free((partition) => this.#flushed[partition] !== zeroTimestamp);
  }

  async enter(floor: Timestamp): Promise<RoundDigests & RoundLeftovers> {
    const { memory, betweenSlices } = this.#parts;
    if (floor > this.floor) this.floor = floor;
    const [digests] = await Promise.all([
      takeRoundDigests(memory, { floor, purgedBelow: [...this.#purgedBelow] }, betweenSlices),
      this.#writes.run(() => this.#storeFloor()),
    ]);
    return digests;
  }

  purgedBelow(partition: number): Timestamp {
    return this.#purgedBelow[partition] ?? zeroTimestamp;
  }

  purge(partition: number, below: Timestamp): void {
    if (below > this.purgedBelow(partition)) this.#purgedBelow[partition] = below;
  }

  discard(key: Uint8Array): void {
    const location = this.#parts.memory.find(key);
    if (location !== 0) this.#discard(this.#parts.memory, location);
  }

  drop(partition: number, isWanted: () => boolean): Promise<void> {
    return this.#writes.run(async () => {
      if (!isWanted()) return;
      this.#purgedBelow[partition] = zeroTimestamp;
      for (const kept of [this.#parts.memory.promises, this.#parts.memory]) {
        await this.#walk(kept, partition, (location) => {
          if (isWanted()) this.#discard(kept, location);
        });
      }
    });
  }

  flush(): Promise<void> {
    return this.#writes.run(() => this.#flush());
  }

  /** Resolves once nothing is being written. */
  idle(): Promise<void> {
    return this.#writes.drained();
  }

  async #storeFloor(): Promise<void> {
    const purgeFloor = this.floor;
    await this.#parts.log.sync();
    await this.#parts.floors.store({ purgeFloor });
    this.durableFloor = purgeFloor;
  }

  async #flush(): Promise<void> {
    const { memory, log, checkpoints, floors } = this.#parts;
    const before = this.#flushed;
    const purgedBelow = [...this.#purgedBelow];
    const discards = this.#discards;
    const isChanged = (partition: number): boolean => purgedBelow[partition] !== before[partition];
    if (discards === this.#discardsFlushed && !before.some((_, partition) => isChanged(partition))) return;
    await log.sync();
    if (discards > this.#discardsFlushed) {
      // Nothing in the log says that a record was discarded, and a checkpoint in progress may have copied it.
      if (checkpoints.running) await checkpoints.take({ inBackground: true });
      await checkpoints.take({ inBackground: true });
      this.#discardsFlushed = discards;
    }
    await floors.store({ purgedBelow });
    this.#flushed = purgedBelow;
    await this.#free(isChanged);
    memory.space.sealOversized(memory.liveBytes);
    this.#parts.onFreed();
  }

  async #free(isChosen: (partition: number) => boolean): Promise<void> {
    const { memory, betweenSlices } = this.#parts;
    const { promises, partitions } = memory;
    const chosen = [...this.#flushed.keys()].filter(isChosen);
    const floors = this.#flushed.map((below, partition) => (isChosen(partition) ? below : zeroTimestamp));
    // Promises go first: one whose record went before it would count as open meanwhile.
    for (const partition of chosen) {
      await this.#walk(promises, partition, (location) => {
        if (timestampAt(promises.wordsAt(location), wordOf(location)) < floors[partition]!)
          promises.forget(location);
      });
    }
    const free = (location: number): void => this.#freeIfPurged(location, floors);
    if (chosen.length <= partitions * purgeByIndexShareMax) {
      for (const partition of chosen) await this.#walk(memory, partition, free);
      return;
    }
    const entriesEach = memory.entries / partitions;
    const walk = new SegmentWalk(memory.space, free);
    while (walk.step(purgeStepRecords)) if (this.#endsSlice(purgeStepRecords)) await betweenSlices();
    for (const partition of chosen) {
      memory.shrink(partition);
      if (this.#endsSlice(entriesEach)) await betweenSlices();
    }
  }

  /** Visits the partition's records or promises, then frees the index's room for those that went. */
  async #walk(kept: Kept, partition: number, visit: (location: number) => void): Promise<void> {
    const { betweenSlices } = this.#parts;
    for (let range = hashesOfPartition(partition, kept.partitions); range.first <= range.last;) {
      const { locations, rest } = locationsIn(kept, range, purgeStepRecords);
      for (const location of locations) visit(location);
      range = rest;
      if (this.#endsSlice(locations.length)) await betweenSlices();
    }
    kept.shrink(partition);
  }

  #endsSlice(records: number): boolean {
    this.#visited += records;
    if (this.#visited < purgeSliceRecords) return false;
    this.#visited = 0;
    return true;
  }

  #discard(kept: Kept, location: number): void {
    kept.forget(location);
    this.#discards += 1;
  }

  #freeIfPurged(location: number, floors: readonly Timestamp[]): void {
    const { memory } = this.#parts;
    const words = memory.wordsAt(location);
    const record = wordOf(location);
    if (
      !isPurgedAt(words, record, floors[partitionOfHash(words[record + keyHashWord]! >>> 0, floors.length)]!)
    )
      return;
    memory.forget(location);
    this.purgedRecords += 1;
    this.#visited += purgedRecordWeight;
  }
}
