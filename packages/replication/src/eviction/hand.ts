import { hashesOfPartition, type HashRange, type StorageEngine } from '@kv/storage';

import { remainderWeight } from '../limits.js';
import type { KeyUsage } from '../replica/key-usage.js';

export interface HandPorts {
  readonly engine: Pick<StorageEngine, 'partitions' | 'readHashes'>;
  readonly usage: KeyUsage;
}

export interface Move {
  /** How far the hand moves, as a share of one lap. */
  readonly share: number;
  /** The hand stops early after about this many records. A remainder counts as a fraction of one. */
  readonly recordsMax: number;
  readonly isEvictable: (key: Uint8Array) => boolean;
}

export interface Candidate {
  readonly key: Uint8Array;
  readonly keyHash: number;
}

export interface Moved {
  /** The evictable keys that were not used at this member since the previous lap. */
  readonly candidates: readonly Candidate[];
  readonly passed: readonly HashRange[];
  readonly hasSeenEvictable: boolean;
  readonly hasStoppedEarly: boolean;
}

/**
 * The hand of the CLOCK algorithm. It circles through some partitions in hash order, so its position stays valid whatever is
 * written meanwhile. It passes one partition after the other, because each delete can spoil its partition's proof of purging.
 */
export class Hand {
  /** The share of the live bytes that the last whole lap found evictable. It is undefined before the first such lap. */
  evictableShare: number | undefined;
  readonly #partitions: readonly number[];
  readonly #ports: HandPorts;
  readonly #hashesPerPartition: number;
  readonly #hashesPerLap: number;
  /** The position counts hashes from the start of the first partition. */
  #position: number;
  #lap: Lap;

  /** @param start the first position, as a share of one lap */
  constructor(partitions: readonly number[], start: number, ports: HandPorts) {
    this.#partitions = partitions;
    this.#ports = ports;
    this.#hashesPerPartition = 2 ** 32 / ports.engine.partitions;
    this.#hashesPerLap = partitions.length * this.#hashesPerPartition;
    this.#position = Math.floor(start * this.#hashesPerLap);
    this.#lap = this.#beginLap();
  }

  move({ share, recordsMax, isEvictable }: Move): Moved {
    const { usage } = this.#ports;
    const candidates: Candidate[] = [];
    const passed: HashRange[] = [];
    let hasSeenEvictable = false;
    let hashesLeft = Math.ceil(share * this.#hashesPerLap);
    for (let recordsLeft = recordsMax; hashesLeft > 0 && recordsLeft > 0;) {
      const { records, range } = this.#read(hashesLeft, recordsLeft);
      for (const record of records) {
        const isRemainder = record.tombstone || record.isRemainder;
        recordsLeft -= isRemainder ? remainderWeight : 1;
        if (isRemainder) continue;
        this.#lap.bytes += record.bytes.length;
        // An intent belongs to a commit that is in flight.
        if (record.hasIntent || !isEvictable(record.key)) continue;
        this.#lap.evictableBytes += record.bytes.length;
        hasSeenEvictable = true;
        if (!usage.has(record.keyHash)) candidates.push({ key: record.key, keyHash: record.keyHash });
      }
      usage.clear(range);
      passed.push(range);
      const hashes = range.last + 1 - range.first;
      this.#advance(hashes);
      hashesLeft -= hashes;
      if (records.length === 0) recordsLeft -= 1;
    }
    return { candidates, passed, hasSeenEvictable, hasStoppedEarly: hashesLeft > 0 };
  }

  /** Forgets what the laps have found, because the keys may be others when the hand moves again. */
  rest(): void {
    this.evictableShare = undefined;
    this.#lap = this.#beginLap();
  }

  /** Reads the records ahead of the hand, up to the end of their partition. */
  #read(hashesMax: number, recordsMax: number) {
    const { engine } = this.#ports;
    const partition = this.#partitions[Math.floor(this.#position / this.#hashesPerPartition)]!;
    const whole = hashesOfPartition(partition, engine.partitions);
    const first = whole.first + (this.#position % this.#hashesPerPartition);
    const last = Math.min(whole.last, first + hashesMax - 1);
    const { records, rest } = engine.readHashes({ first, last }, recordsMax);
    return { records, range: { first, last: rest.first - 1 } };
  }

  #advance(hashes: number): void {
    this.#position = (this.#position + hashes) % this.#hashesPerLap;
    const lap = this.#lap;
    lap.hashesLeft -= hashes;
    if (lap.hashesLeft > 0) return;
    this.evictableShare = lap.evictableBytes / Math.max(1, lap.bytes);
    this.#lap = this.#beginLap();
  }

  #beginLap(): Lap {
    return { hashesLeft: this.#hashesPerLap, bytes: 0, evictableBytes: 0 };
  }
}

interface Lap {
  hashesLeft: number;
  bytes: number;
  evictableBytes: number;
}
