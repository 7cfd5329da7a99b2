import { KvError } from '@kv/errors';
import type { KeySelector } from '@kv/watch';

import type { Found, FrozenState } from '../memory/frozen-state.js';
import { FrozenStates } from '../memory/frozen-states.js';
import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import type { HashRange } from '../memory/index/hash-range.js';
import { locationsIn } from '../memory/index/locations-in.js';
import { KeyChanges, type KeyListener } from '../memory/key-changes.js';
import { KeyOrders } from '../memory/key-order/key-orders.js';
import { KeyRange, type ScanOptions } from '../memory/key-order/key-range.js';
import { KeyView } from '../memory/key-order/key-view.js';
import { wordOf } from '../memory/records/segment.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock, Logger, Timers } from '../ports.js';
import type { StoredRecord } from '../record/log-position.js';
import { partitionOfHash, type RecordView } from '../record/record.js';
import type { CopiedHashPage, HashPage, RangePage, RangePageBounds, StorageEngine } from './engine.js';
import { copyHashPage } from './page-builder.js';
import { RangePages } from './range-pages.js';
import { scanKeys } from './scan-keys.js';
import { throwIfRefused, throwUnlessPartition } from './served-partitions.js';

export interface LocalEnginePorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger | undefined;
}

/** The reading half of `LocalEngine`. It needs only the memory, and refuses reads of a closed engine or of a damaged partition. */
export class EngineReader {
  readonly partitions: number;
  readonly memory: SegmentedMemory;
  readonly keyOrder: RangePages;
  protected readonly orders: KeyOrders;
  protected readonly frozenStates: FrozenStates;
  /** These partitions are neither read nor written. */
  protected readonly refused: ReadonlySet<number>;
  protected closing: Promise<void> | undefined;
  readonly #changes: KeyChanges;

  constructor(memory: SegmentedMemory, refused: ReadonlySet<number>, ports: LocalEnginePorts) {
    this.partitions = memory.partitions;
    this.memory = memory;
    this.refused = refused;
    this.orders = new KeyOrders(memory);
    this.keyOrder = new RangePages({ memory, orders: this.orders, ...ports });
    this.frozenStates = new FrozenStates(memory);
    this.#changes = new KeyChanges(memory);
  }

  get(key: Uint8Array, keyHash?: number): StoredRecord | undefined {
    const location = this.find(key, keyHash);
    if (location === 0) return undefined;
    return { record: this.memory.viewAt(location), position: this.memory.positionAt(location) };
  }

  peek(key: Uint8Array): RecordView | undefined {
    const location = this.find(key);
    return location === 0 ? undefined : this.memory.segmentAt(location).recordAt(wordOf(location) << 2);
  }

  readonly largeRecordBytes = (key: Uint8Array): number => this.memory.largeRecordBytes(key);

  /** The location of a key's record, 0 if there is none. @throws like `get` */
  find(key: Uint8Array, keyHash?: number): number {
    this.memory.loadKey(key, keyHash);
    return this.findLoaded();
  }

  fetchAhead(keyHashes: Uint32Array, start: number): number {
    const { ahead } = this.memory;
    const end = Math.min(start + fetchedAhead, keyHashes.length);
    for (let index = start; index < end; index += 1) ahead.add(keyHashes[index]! | 0);
    ahead.fetch();
    return end;
  }

  /** Works like `find`, for the key that was last loaded into the memory. */
  findLoaded(): number {
    this.#throwUnlessServed();
    return this.memory.findLoaded();
  }

  /** Works like `findLoaded`, in a frozen state. */
  findLoadedAt(state: FrozenState): Found | undefined {
    this.#throwUnlessServed();
    return state.findLoaded();
  }

  /** Freezes the current state, so that it can be read while writes continue. */
  frozenState(): FrozenState {
    this.throwIfClosed();
    return this.frozenStates.now();
  }

  scanPartition(partition: number, options: ScanOptions = {}): Iterable<StoredRecord> {
    this.throwUnlessPartitionServed(partition);
    return scanKeys(this.memory, () => this.orders.ofPartition(partition), new KeyRange(options));
  }

  async readRange(range: ScanOptions, bounds: RangePageBounds): Promise<RangePage | undefined> {
    this.throwIfClosed();
    const page = await this.keyOrder.read(new KeyRange(range), bounds);
    this.throwIfClosed();
    return page;
  }

  readHashes(range: HashRange, recordsMax: number): HashPage {
    this.throwIfClosed();
    const { locations, rest } = locationsIn(this.memory, range, recordsMax);
    return { records: locations.map((location) => this.memory.viewAt(location)), rest };
  }

  copyHashes(range: HashRange, bounds: RangePageBounds): CopiedHashPage {
    this.throwIfClosed();
    return copyHashPage(this.memory, range, bounds);
  }

  lockPartitions(): number[] {
    return this.memory.lockPartitions();
  }

  get intents(): StorageEngine['intents'] {
    return this.memory.intents;
  }

  listen(selector: KeySelector, listener: KeyListener): () => void {
    return this.#changes.listen(selector, listener);
  }

  /** The records of a frozen state in order. @throws KvError `corrupt` if a partition is not served */
  viewAt(state: FrozenState, options: ScanOptions): KeyView {
    this.throwUnlessAllServed();
    return new KeyView(state, () => this.orders.whole(), new KeyRange(options));
  }

  digest(partition: number): Uint32Array {
    this.throwUnlessPartitionServed(partition);
    if (this.memory.digests === undefined) {
      throw new KvError('invalid-argument', 'digests are kept with retainTombstones only');
    }
    return this.memory.digests.of(partition);
  }

  throwIfClosed(): void {
    if (this.closing !== undefined) throw new KvError('closed', 'the store was closed');
  }

  /** Throws if any partition is refused, because a range may have keys in all of them. */
  throwUnlessAllServed(): void {
    this.throwIfClosed();
    for (const partition of this.refused) throwIfRefused(partition, this.refused);
  }

  /** Throws if the engine is closed or the loaded key's partition is refused. */
  #throwUnlessServed(): void {
    this.throwIfClosed();
    if (this.refused.size === 0) return;
    throwIfRefused(partitionOfHash(this.memory.key.hash >>> 0, this.partitions), this.refused);
  }

  protected throwUnlessPartitionServed(partition: number): void {
    this.throwIfClosed();
    throwUnlessPartition(partition, this.partitions);
    throwIfRefused(partition, this.refused);
  }
}
