import type { ErrorCode } from '@kv/errors';
import type { Version } from '@kv/hlc';

import type { LogPosition, StoredRecord } from '../record/log-position.js';

/** A key's promise, and where it stands in the log. */
export interface StoredPromise {
  readonly key: Uint8Array;
  readonly ballot: Version;
  readonly position: LogPosition;
}

/**
 * The highest ballot that this replica has promised for each key (protocol rules *Ballots* and *Promise retention*).
 * Promises are as durable as records, but no digest, scan or count of keys has them.
 * A promise outlives newer records. It goes when its partition is purged beyond it, or dropped.
 */
export interface Promises {
  /** The number of promises. While there are none, puts and gets pay nothing for them. */
  readonly size: number;
  /** Returns the number of promises in one partition, in constant time. */
  sizeOf(partition: number): number;
  /**
   * @param keyHash saves hashing the key again
   * @throws KvError like `StorageEngine.get`, unless there are no promises at all
   */
  get(key: Uint8Array, keyHash?: number): StoredPromise | undefined;
  /**
   * Raises the key's promise. A ballot that is not higher, or is below the partition's `purgedBelow`, changes
   * nothing. The promise goes into the log's next batch: wait for `engine.durable(engine.appended)`. Like a
   * delete, it is exempt from the memory limit and a full disk.
   *
   * @returns why it was refused: `unavailable` before `allowUpdates`, `invalid-argument`, or what refuses a delete
   */
  keep(key: Uint8Array, ballot: Version, keyHash?: number): ErrorCode | undefined;
  /**
   * The promises that are above their key's record, or whose key has none, as of this call and in any order.
   * Suspect partitions are included. The cost depends on their number, not on that of all promises.
   */
  open(partition?: number): Iterable<StoredPromise>;
  /**
   * The partition's promises as records whose `stamp` is the ballot, in the order of their keys, read as the iteration goes.
   *
   * @throws KvError like `StorageEngine.scanPartition`
   */
  scanPartition(
    partition: number,
    options?: { readonly after?: Uint8Array | undefined },
  ): Iterable<StoredRecord>;
}
