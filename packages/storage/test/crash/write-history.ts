import { encodePromise, hashKey, type LogPosition, partitionOfHash } from '../index.js';

import { ballotOf, type Mutation, partitions, recordBytes } from './engine-ports.js';

export interface WrittenRecord {
  /** The number of the record's atomic batch, counted from 1. */
  readonly batch: number;
  readonly key: WrittenKey;
  readonly tombstone: boolean;
  readonly bytes: Uint8Array;
}

/** A key's record, or its promise: each has a history of its own. */
export interface WrittenKey {
  readonly text: string;
  readonly isPromise: boolean;
  readonly bytes: Uint8Array;
  readonly hash: number;
  /** The key's partition, as a bit. */
  readonly partition: number;
  /** The numbers of the atomic batches that wrote the key, in order. */
  readonly batches: number[];
}

export interface AtomicBatch {
  readonly records: readonly WrittenRecord[];
  /** The log position of the batch's last record. It is undefined until the engine has stored the batch. */
  position: LogPosition | undefined;
}

const encoder = new TextEncoder();

const recordsPerRenewed = 3;
const batchesPerPromise = 4;

/** Everything that was ever handed to an engine, in order: the oracle of what recovery may find. */
export class WriteHistory {
  readonly batches: AtomicBatch[] = [];
  readonly keys = new Map<string, WrittenKey>();
  /** Holds each record at the index that is encoded in its stamp's timestamp. */
  readonly records: (WrittenRecord | undefined)[] = [];

  /** Once this is true, some records are renewed, and some batches are promises. */
  areUpdatesAllowed = false;

  get count(): number {
    return this.batches.length;
  }

  /** Adds the next atomic batch. The caller must apply its bytes at once. */
  add(mutations: readonly Pick<Mutation, 'key' | 'value'>[]): AtomicBatch {
    const number = this.batches.length + 1;
    const records = mutations.map(({ key: text, value }, index) => {
      const key = this.#keyOf(text);
      if (key.batches.at(-1) !== number) key.batches.push(number);
      const order = this.records.length;
      const batchContinues = index < mutations.length - 1;
      const isRenewed = this.areUpdatesAllowed && order % recordsPerRenewed === 0;
      const bytes = recordBytes({ key: text, value, order, batchContinues, isRenewed });
      const record = { batch: number, key, tombstone: value === undefined, bytes };
      this.records.push(record);
      return record;
    });
    return this.#push(records);
  }

  /** Like `add`, but now and then the batch is a promise of the first key instead. */
  addOrPromise(mutations: readonly Pick<Mutation, 'key' | 'value'>[]): AtomicBatch {
    const batch = this.batches.length + 1;
    if (!this.areUpdatesAllowed || batch % batchesPerPromise !== 0) return this.add(mutations);
    const key = this.#keyOf(mutations[0]!.key, { isPromise: true });
    key.batches.push(batch);
    const bytes = encodePromise({ key: key.bytes, ballot: ballotOf(this.records.length) });
    const record = { batch, key, tombstone: false, bytes };
    this.records.push(record);
    return this.#push([record]);
  }

  /** Removes the newest batch, because the engine refused it. */
  withdraw(): void {
    const batch = this.batches.pop();
    for (const { key } of batch?.records ?? []) {
      if (key.batches.at(-1) === this.batches.length + 1) key.batches.pop();
      this.records.pop();
    }
  }

  #push(records: readonly WrittenRecord[]): AtomicBatch {
    const batch = { records, position: undefined };
    this.batches.push(batch);
    return batch;
  }

  #keyOf(name: string, { isPromise = false } = {}): WrittenKey {
    const text = isPromise ? `the promise of ${name}` : name;
    const known = this.keys.get(text);
    if (known !== undefined) return known;
    const bytes = encoder.encode(name);
    const hash = hashKey(bytes);
    const key = {
      text,
      isPromise,
      bytes,
      hash,
      partition: 1 << partitionOfHash(hash, partitions),
      batches: [],
    };
    this.keys.set(text, key);
    return key;
  }
}
