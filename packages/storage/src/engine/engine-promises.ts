import type { ErrorCode } from '@kv/errors';
import { isTimestamp, type Version } from '@kv/hlc';

import { type FormatLevel, formatLevels } from '../format/format-level.js';
import { keyBytesFormatMax } from '../limits.js';
import { allHashes, hashesOfPartition } from '../memory/index/hash-range.js';
import { KeyRange, type ScanOptions } from '../memory/key-order/key-range.js';
import type { PromiseMemory } from '../memory/promise-memory.js';
import { keyAt, stampAt } from '../memory/records/record-words.js';
import { wordOf } from '../memory/records/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Purging } from '../purge/purging.js';
import type { StoredRecord } from '../record/log-position.js';
import { partitionOfHash } from '../record/record.js';
import type { RefusalCode } from './engine.js';
import type { Promises, StoredPromise } from './promises.js';
import { scanKeys } from './scan-keys.js';

export interface PromisesParts {
  readonly memory: SegmentedMemory;
  readonly level: Pick<FormatLevel, 'current'>;
  readonly purging: Pick<Purging, 'purgedBelow'>;
  /** Returns the code with which a delete of the key would be refused, if any. */
  readonly refusalOf: (keyHash: number) => RefusalCode | undefined;
  readonly throwUnlessServed: (partition: number) => void;
  readonly onAppended: (bytes: number) => void;
}

/** Decides which promises are taken in and shown, and leaves their bytes to the memory. */
export class EnginePromises implements Promises {
  readonly #parts: PromisesParts;
  readonly #kept: PromiseMemory;

  constructor(parts: PromisesParts) {
    this.#parts = parts;
    this.#kept = parts.memory.promises;
  }

  get size(): number {
    return this.#kept.size;
  }

  sizeOf(partition: number): number {
    return this.#kept.sizeOf(partition);
  }

  get(key: Uint8Array, keyHash?: number): StoredPromise | undefined {
    const kept = this.#kept;
    if (kept.size === 0) return undefined;
    this.#parts.throwUnlessServed(partitionOfHash(kept.loadKey(key, keyHash), kept.partitions));
    const location = kept.findLoaded();
    return location === 0 ? undefined : this.#promiseAt(location, key);
  }

  keep(key: Uint8Array, ballot: Version, keyHash?: number): ErrorCode | undefined {
    const { memory, level, purging, refusalOf, onAppended } = this.#parts;
    const { timestamp, node } = ballot;
    if (key.length > keyBytesFormatMax || !isTimestamp(timestamp) || node !== node >>> 0)
      return 'invalid-argument';
    const hash = memory.loadKey(key, keyHash);
    const refusal = refusalOf(hash) ?? (level.current >= formatLevels.updates ? undefined : 'unavailable');
    if (refusal !== undefined) return refusal;
    if (timestamp < purging.purgedBelow(partitionOfHash(hash, memory.partitions))) return undefined;
    const bytes = memory.promiseLoaded(ballot);
    if (bytes > 0) onAppended(bytes);
    return undefined;
  }

  open(partition?: number): StoredPromise[] {
    const kept = this.#kept;
    const range = partition === undefined ? allHashes : hashesOfPartition(partition, kept.partitions);
    return kept
      .openIn(range)
      .map((location) => this.#promiseAt(location, keyAt(kept.wordsAt(location), wordOf(location)).slice()));
  }

  scanPartition(partition: number, { after }: Pick<ScanOptions, 'after'> = {}): Iterable<StoredRecord> {
    const kept = this.#kept;
    this.#parts.throwUnlessServed(partition);
    if (kept.sizeOf(partition) === 0) return [];
    return scanKeys(kept, () => kept.orders.ofPartition(partition), new KeyRange({ after }));
  }

  #promiseAt(location: number, key: Uint8Array): StoredPromise {
    const kept = this.#kept;
    return {
      key,
      ballot: stampAt(kept.wordsAt(location), wordOf(location)),
      position: kept.positionAt(location),
    };
  }
}
