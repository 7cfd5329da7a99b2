import type { Timestamp } from '@kv/hlc';

/**
 * A replica's side of purging (protocol rule *Purge rounds*):
 * the floors that it keeps, and the records that go with them. Whether a floor may be raised is for replication to prove.
 */
export interface Purging {
  /** The floor of the newest round that was entered, or 0 before the first. */
  readonly floor: Timestamp;
  /** The newest floor that would survive a crash. */
  readonly durableFloor: Timestamp;
  /**
   * Raises the floor, and computes the digests of this moment in the background. Resolves once floor and
   * records are on stable storage.
   */
  enter(floor: Timestamp): Promise<RoundDigests & RoundLeftovers>;
  /** What was deleted, or had expired, before this time may be missing from the partition. */
  purgedBelow(partition: number): Timestamp;
  /** Raises `purgedBelow` at once; `flush` carries it out. The promises below that time go too. */
  purge(partition: number, below: Timestamp): void;
  /** Removes a key's record, whatever it is, because a copy that purged further does not have it. Its promise stays. Durable after `flush`. */
  discard(key: Uint8Array): void;
  /** Discards all records and promises of a partition that is owned no longer, and how far it was purged. Durable after `flush`. */
  drop(partition: number, isWanted: () => boolean): Promise<void>;
  /** Makes what `purge` and `discard` did durable, then frees what was purged. */
  flush(): Promise<void>;
  /** Bytes of tombstones, of the remainders of expired records, and of promises. */
  readonly remainderBytes: number;
  /** The number of intents and committed statuses. No purge frees them, so their transactions must be finished. */
  readonly unsettled: number;
  /** The number of records that were freed since opening. */
  readonly purgedRecords: number;
}

export interface RoundLeftovers {
  /** The keys of the intents and committed statuses below the floor (protocol rule *Leftovers*). */
  readonly leftovers: readonly Uint8Array[];
}

/** What all partitions held when a round was entered. */
export interface RoundDigests {
  /**
   * Has two words per partition: the sum of its records below the floor, except those that were
   * purged before.
   */
  readonly below: Uint32Array;
  /** Has one word per partition: the sum of the keys that have a newer record (rule *Absent owners*). */
  readonly newerKeys: Uint32Array;
}
