import { zeroTimestamp } from '@kv/hlc';

import { tombstoneFlag } from '../record/record-layout.js';
import { partitionOfHash } from '../record/record.js';
import { Cleaner } from './cleaner.js';
import { OrderedKeys } from './key-order/ordered-keys.js';
import type { ReadableMemory } from './readable-memory.js';
import { flagsAt, keyAt, keyHashWord, lengthAt, timestampAt } from './records/record-words.js';
import { wordOf } from './records/segment.js';
import { SegmentedMemory } from './segmented-memory.js';

/** Where a record lies. */
export interface Found {
  readonly memory: ReadableMemory;
  readonly location: number;
}

/**
 * All records as they were at one moment, while writes go on.
 *
 * Nothing is copied when it is made. From then on, whenever a key changes for the first time, the record that it had is
 * copied to a separate memory, or a tombstone of time 0 put there if it had none. A key that is there reads as noted, every
 * other one as it is now. A copy, and not a reference: references to a few records of each segment would keep all of
 * them. So what a frozen state takes is bounded by what there was and what there is, however much is written: a key that came
 * and went again is forgotten.
 */
export class FrozenState {
  readonly #memory: SegmentedMemory;
  readonly #onEnd: () => void;
  readonly #partitions: number;
  #uses = 0;
  #past: Past | undefined;

  /**
   * @param onEnd is called when the last reader has released the frozen state
   * @param partitions the number of partitions that are read one by one, or 1 if all keys are read in one order
   */
  constructor(memory: SegmentedMemory, onEnd: () => void, partitions = 1) {
    this.#partitions = partitions;
    this.#memory = memory;
    this.#onEnd = onEnd;
  }

  /** Is true if no key has changed since the state was frozen. */
  get isPresent(): boolean {
    return this.#past === undefined || this.#past.records.entries === 0;
  }

  get bytes(): number {
    return this.#past === undefined ? 0 : this.#past.records.bytes + this.#past.goneBytes;
  }

  /** Returns the partition's keys that were removed since the state was frozen, in order. They may have been added again. */
  goneFrom(partition: number): OrderedKeys {
    return this.#past?.gone.get(partition) ?? none;
  }

  /** A reader calls this before it reads, and `release` afterwards. */
  retain(): void {
    this.#uses += 1;
  }

  release(): void {
    this.#uses -= 1;
    if (this.#uses > 0) return;
    this.#past = undefined;
    this.#onEnd();
  }

  /** Finds the record that a key had when the state was frozen. */
  find(key: Uint8Array): Found | undefined {
    this.#memory.loadKey(key);
    return this.findLoaded();
  }

  /** Works like `find`, for the key that was last loaded into the memory. */
  findLoaded(): Found | undefined {
    if (this.#past !== undefined) {
      const { records } = this.#past;
      const location = records.findKey(this.#memory.key);
      if (location !== 0) return marksAbsence(records, location) ? undefined : { memory: records, location };
    }
    const location = this.#memory.findLoaded();
    return location === 0 ? undefined : { memory: this.#memory, location };
  }

  /** A key changed: see `KeyObserver`. */
  changed(previous: number, next: number): void {
    const past = (this.#past ??= new Past(this.#partitions));
    const location = previous === 0 ? next : previous;
    past.note(this.#memory.wordsAt(location), wordOf(location), {
      cameNow: previous === 0,
      goes: next === 0,
    });
  }
}

/** Holds the old records of the keys that have changed. */
class Past {
  readonly records = new SegmentedMemory({ partitions: 1, retainTombstones: true, logged: false });
  /** The removed keys, by partition. */
  readonly gone = new Map<number, OrderedKeys>();
  goneBytes = 0;
  readonly #partitions: number;
  readonly #cleaner = new Cleaner(this.records);

  constructor(partitions: number) {
    this.#partitions = partitions;
  }

  /** @param record the first word of the key's old record, or of its new one if it had none */
  note(
    words: Int32Array,
    record: number,
    { cameNow, goes }: { readonly cameNow: boolean; readonly goes: boolean },
  ): void {
    const { records } = this;
    const noted = records.findSame(words, record);
    if (noted === 0) {
      if (cameNow) records.put(keyAt(words, record), nothing, zeroTimestamp, 0, tombstoneFlag);
      else this.#copy(words, record);
    } else if (goes && marksAbsence(records, noted)) {
      records.forget(noted);
      if (this.#cleaner.due) this.#cleaner.clean({ durableUpTo: records.appended, nowMs: 0 });
      return;
    }
    if (goes) this.#noteGone(words, record);
  }

  #noteGone(words: Int32Array, record: number): void {
    const partition = partitionOfHash(words[record + keyHashWord]! >>> 0, this.#partitions);
    this.goneBytes -= this.gone.get(partition)?.bytes ?? 0;
    const keys = this.gone.get(partition) ?? new OrderedKeys();
    this.gone.set(partition, keys);
    keys.insert(keyAt(words, record));
    this.goneBytes += keys.bytes;
  }

  #copy(words: Int32Array, record: number): void {
    const bytes = new Uint8Array(
      words.buffer,
      words.byteOffset + record * words.BYTES_PER_ELEMENT,
      lengthAt(words, record),
    );
    const { segment, start } = this.records.stage(bytes);
    this.records.offer(segment, start);
  }
}

function marksAbsence(memory: ReadableMemory, location: number): boolean {
  const words = memory.wordsAt(location);
  const record = wordOf(location);
  return (flagsAt(words, record) & tombstoneFlag) !== 0 && timestampAt(words, record) === zeroTimestamp;
}

const nothing = new Uint8Array(0);
const none = new OrderedKeys();
