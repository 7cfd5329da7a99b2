import { createsKey } from '../record/intent.js';
import { remainderFlag, tombstoneFlag } from '../record/record-layout.js';
import { partitionOfHash } from '../record/record.js';
import type { Digests } from './digests.js';
import type { PrefixTally } from './prefix-memory.js';
import {
  expiryAt,
  flagsAt,
  hasIntentAt,
  isCommittedStatusAt,
  isRemainderAt,
  keyHashWord,
  lengthAt,
  valueLengthWord,
  valueStartAt,
} from './records/record-words.js';
import type { Segment } from './records/segment.js';

export const largeRecordBytesMin = 4_096;

/** The length of the value of a lock of `@kv/client`. */
const lockValueBytes = 39;

export interface IntentCounts {
  readonly held: number;
  /** The number of intents that were replaced or removed since the store was opened. */
  readonly removed: number;
}

/** Counts the live records, per segment and in total, and maintains the digests if there are any. */
export class LiveTally {
  readonly digests: Digests | undefined;
  /** The number of records with at least `largeRecordBytesMin`. */
  largeRecords = 0;
  /** The number of records in each partition that may be locks. */
  readonly locks: Uint32Array;
  /** The size of each partition's records that have a value. Only a store with counted prefixes keeps these sums. */
  readonly partitionBytes: Float64Array;
  readonly intents = { held: 0, removed: 0 };
  #keys = 0;
  #tombstones = 0;
  #tombstoneBytes = 0;
  #bytes = 0;
  #passedMs = 0;
  #unsettled = 0;
  /** A store without counted prefixes has no such tally. */
  prefixes: PrefixTally | undefined = undefined;

  constructor(partitions: number, digests: Digests | undefined) {
    this.locks = new Uint32Array(partitions);
    this.partitionBytes = new Float64Array(partitions);
    this.digests = digests;
  }

  /** The number of entries that have a value. */
  get keys(): number {
    return this.#keys;
  }

  /** The number of tombstones and of remainders of expired records. */
  get tombstones(): number {
    return this.#tombstones;
  }

  get tombstoneBytes(): number {
    return this.#tombstoneBytes;
  }

  /** The number of intents and committed statuses. */
  get unsettled(): number {
    return this.#unsettled;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The latest expiry of any record whose value was dropped; Unix milliseconds. */
  get passedMs(): number {
    return this.#passedMs;
  }

  add(segment: Segment, offset: number): void {
    const { words } = segment;
    const record = offset >>> 2;
    const length = lengthAt(words, record);
    segment.liveBytes += length;
    this.#bytes += length;
    if (length >= largeRecordBytesMin) this.largeRecords += 1;
    if ((flagsAt(words, record) & withoutValue) !== 0) {
      this.#tombstones += 1;
      this.#tombstoneBytes += length;
      if (isRemainderAt(words, record)) this.#passedMs = Math.max(this.#passedMs, expiryAt(words, record));
    } else this.#count(segment, record, 1);
    this.digests?.add(words, record, 1);
  }

  /** Subtracts a record that was superseded, and marks it as dead. */
  remove(segment: Segment, offset: number): void {
    const { words } = segment;
    const record = offset >>> 2;
    const length = lengthAt(words, record);
    segment.markDead(offset);
    segment.liveBytes -= length;
    this.#bytes -= length;
    if (length >= largeRecordBytesMin) this.largeRecords -= 1;
    if ((flagsAt(words, record) & withoutValue) !== 0) {
      this.#tombstones -= 1;
      this.#tombstoneBytes -= length;
    } else this.#count(segment, record, -1);
    this.digests?.add(words, record, -1);
  }

  #count({ words, bytes }: Segment, record: number, sign: 1 | -1): void {
    if (this.prefixes !== undefined) {
      this.prefixes.count(words, record, sign);
      this.partitionBytes[this.#partitionAt(words, record)]! += sign * lengthAt(words, record);
    }
    // Only a replica has digests and statuses. In an embedded store a key of that form is the user's.
    const isStatus = this.digests !== undefined && isCommittedStatusAt(words, record);
    const hasIntent = hasIntentAt(words, record);
    if (isStatus || hasIntent) this.#unsettled += sign;
    if (hasIntent) this.intents.held += sign;
    if (hasIntent && sign === -1) this.intents.removed += 1;
    if (hasIntent || (words[record + valueLengthWord] === lockValueBytes && expiryAt(words, record) !== 0))
      this.locks[this.#partitionAt(words, record)]! += sign;
    // An intent counts as its old entry, because its transaction may never commit.
    if (!isStatus && !(hasIntent && createsKey(bytes, valueStartAt(words, record)))) this.#keys += sign;
  }

  #partitionAt(words: Int32Array, record: number): number {
    return partitionOfHash(words[record + keyHashWord]! >>> 0, this.locks.length);
  }
}

const withoutValue = tombstoneFlag | remainderFlag;
