import { placeOf, withPlace } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { maxTimestamp, physicalMs, type Timestamp, timestampOf, type Version, zeroTimestamp } from '@kv/hlc';

import { refuseTooLong } from '../engine/apply-records.js';
import type { LocalEngine } from '../engine/local-engine.js';
import { stampsPerReading } from '../limits.js';
import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import type { KeyList } from '../memory/records/key-list.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock } from '../ports.js';
import { batchContinuesFlag, expiryFlag, recordBytes, tombstoneFlag } from '../record/record-layout.js';
import { gone, nothing } from './call-options.js';
import { readOnlyRefusal, refusalOf } from './refusals.js';

/** A checked mutation. Its key is in a separate list, at the same index. */
export interface Mutation {
  readonly value: Uint8Array;
  /** The expiry in Unix milliseconds, or 0 for never. */
  readonly expiresAtMs: number;
  readonly flags: number;
}

/** Gives the embedded store's writes their versions, and appends them. It is the only writer, so versions grow in the order of the calls. */
export class Appender {
  readonly #engine: LocalEngine;
  readonly #memory: SegmentedMemory;
  readonly #clock: Clock;
  readonly #readOnly: boolean;
  #newest: number;
  #stampsLeft = 0;

  constructor(engine: LocalEngine, clock: Clock, { readOnly }: { readonly readOnly: boolean }) {
    this.#readOnly = readOnly;
    this.#engine = engine;
    this.#memory = engine.memory;
    this.#clock = clock;
    this.#newest = engine.newestTimestamp;
  }

  /** The version of the latest write. */
  get newest(): Version {
    return { timestamp: this.#newest as Timestamp, node: 0 };
  }

  /** A write that may append nothing calls this first, so that its refusal does not depend on the data. */
  throwIfReadOnly(): void {
    if (this.#readOnly) throw readOnlyRefusal();
  }

  putLoaded(value: Uint8Array, expiresAtMs: number): void {
    if (expiresAtMs === gone) this.appendLoaded(nothing, 0, tombstoneFlag);
    else this.appendLoaded(value, expiresAtMs, 0);
  }

  appendLoaded(value: Uint8Array, expiresAtMs: number, flags: number): void {
    this.throwIfReadOnly();
    const { key } = this.#memory;
    const refusal = this.#engine.refusalOf(key.hash);
    if (refusal !== undefined) throw refusalOf(refusal);
    if (flags === 0) {
      const bytes = mutationBytesOf(value, expiresAtMs, key.bytes);
      if (!this.#engine.isRoomyFor(bytes)) this.#makeRoom(bytes, this.#presentBytes());
    }
    this.#stamp(value, expiresAtMs, flags);
  }

  /** Appends the mutations as one atomic batch, and tells each one's version. @throws KvError if any of them must be refused */
  appendAll(mutations: readonly Mutation[], keys: KeyList, onVersion?: (version: Version) => void): void {
    this.throwIfReadOnly();
    this.#checkMutations(mutations, keys);
    const last = mutations.length - 1;
    for (let index = 0; index <= last; index += 1) {
      if (index % fetchedAhead === 0) {
        this.fetchAhead(keys, index, Math.min(index + fetchedAhead, last + 1));
      }
      keys.restore(index, this.#memory.key);
      const { value, expiresAtMs, flags } = mutations[index]!;
      this.#stamp(value, expiresAtMs, index < last ? flags | batchContinuesFlag : flags);
      onVersion?.(this.newest);
    }
  }

  /** Appends a record for the loaded key. */
  #stamp(value: Uint8Array, expiresAtMs: number, flags: number): void {
    this.#memory.putLoaded(value, this.#nextVersion(), expiresAtMs, flags);
    if (expiresAtMs !== 0) this.#engine.expiryNoted();
  }

  #checkMutations(mutations: readonly Mutation[], keys: KeyList): void {
    let bytes = 0;
    for (let index = 0; index < mutations.length; index += 1) {
      const { value, expiresAtMs } = mutations[index]!;
      bytes += mutationBytesOf(value, expiresAtMs, keys.bytesOf(index));
    }
    refuseTooLong(bytes);
    for (let index = 0; index < mutations.length; index += 1) {
      const refusal = this.#engine.refusalOf(keys.hashOf(index));
      if (refusal === 'corrupt') throw withPlace(refusalOf(refusal), placeOf('writes', index));
      if (refusal !== undefined) throw refusalOf(refusal);
    }
    // Deletes must get through: they are how memory is freed.
    if (mutations.every(({ flags }) => flags === tombstoneFlag)) return;
    if (this.#engine.isRoomyFor(bytes)) return;
    let replaced = 0;
    for (let index = 0; index < mutations.length; index += 1) {
      keys.restore(index, this.#memory.key);
      replaced += this.#presentBytes();
    }
    this.#makeRoom(bytes, replaced);
  }

  #makeRoom(bytes: number, replaced: number): void {
    if (!this.#engine.fits(bytes, bytes - replaced)) throw refusalOf('memory-full');
  }

  /** Returns the size of the loaded key's record, or 0 if it has none. */
  #presentBytes(): number {
    const present = this.#memory.findLoaded();
    return present === 0 ? 0 : this.#memory.lengthAt(present);
  }

  /** Prefetches the index entries and records of at most `fetchedAhead` keys. */
  fetchAhead(keys: KeyList, start: number, end: number): void {
    const { ahead } = this.#memory;
    for (let index = start; index < end; index += 1) ahead.add(keys.hashOf(index));
    ahead.fetch();
  }

  /**
   * Returns a version above all earlier ones, even if the clock was set back. Only the order matters here, so
   * the clock is read only now and then.
   */
  #nextVersion(): number {
    if (this.#newest >= maxTimestamp) throw new KvError('internal', 'there is no later version left');
    this.#newest += 1;
    if (this.#stampsLeft > 0 && this.#memory.untakenBytes > 0) {
      this.#stampsLeft -= 1;
      return this.#newest;
    }
    this.#stampsLeft = stampsPerReading;
    const now = timestampOf(Math.max(this.#clock.nowMs(), physicalMs(zeroTimestamp)));
    if (now > this.#newest) this.#newest = now;
    return this.#newest;
  }
}

export const deletion: Mutation = { value: nothing, expiresAtMs: 0, flags: tombstoneFlag };

function mutationBytesOf(value: Uint8Array, expiresAtMs: number, keyBytes: number): number {
  return recordBytes(expiresAtMs === 0 ? 0 : expiryFlag, keyBytes, value.length);
}
