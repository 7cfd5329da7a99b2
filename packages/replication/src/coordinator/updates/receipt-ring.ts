import { KvError } from '@kv/errors';
import { compareVersions, isTimestamp, type Version } from '@kv/hlc';

import { batchOperationsMax, receiptsMax } from '../../limits.js';
import { idHashAt, receiptBytes, receiptOffsets, versionAt, viewOf } from '../../quorum/receipt.js';

/** Asks a member to follow the parents of a key's versions, down to the lower bound (rule *Tracing*). */
export interface TraceRequest {
  readonly keyHash: number;
  readonly from: Version;
  readonly lowerBound: number;
  /** The hashes of the operation ids whose receipts are wanted. */
  readonly idHashes: number[];
}

export interface TraceReply {
  /** The first version whose receipt was not followed. */
  readonly reached: Version;
  /** The wanted receipts on the way there, encoded. */
  readonly receipts: Buffer;
}

/**
 * The newest receipts that a member has seen (rule *Receipts*). They are numbered from 0 as they come.
 * Nearly none is ever read, so keeping them only copies bytes, and their index is brought up to date by the next trace.
 */
export class ReceiptRing {
  readonly #capacity: number;
  #ring = Buffer.alloc(0);
  #view = viewOf(this.#ring);
  #kept = 0;
  #indexed = 0;
  /** The index is a hash table by timestamp. This has the number of each bucket's newest receipt, or -1. */
  #newest = new Float64Array(0);
  /** Says for each receipt how much lower the number of the next one in its bucket is. */
  #distances = new Uint32Array(0);

  constructor(capacity = receiptsMax) {
    this.#capacity = capacity;
  }

  get bytes(): number {
    return this.#ring.length + this.#newest.byteLength + this.#distances.byteLength;
  }

  /** @throws KvError `invalid-argument`, not applied, if the bytes are no whole receipts */
  keep(receipts: Uint8Array): void {
    if (receipts.length % receiptBytes !== 0)
      throw new KvError('invalid-argument', 'a receipt is cut off', { outcome: 'not-applied' });
    const bytesMax = this.#capacity * receiptBytes;
    const at = this.#offsetOf(this.#kept);
    const end = Math.min(at + receipts.length, bytesMax);
    if (end > this.#ring.length) {
      this.#ring = Buffer.concat([this.#ring], Math.min(2 * end, bytesMax));
      this.#view = viewOf(this.#ring);
    }
    const wraps = end - at < receipts.length;
    this.#ring.set(wraps ? receipts.subarray(0, end - at) : receipts, at);
    this.#kept += (end - at) / receiptBytes;
    if (wraps) this.keep(receipts.subarray(end - at));
  }

  follow({ keyHash, from, lowerBound, idHashes }: TraceRequest): TraceReply {
    this.#updateIndex();
    const wanted = new Set(idHashes);
    const found: Buffer[] = [];
    let reached = from;
    while (reached.timestamp > lowerBound && found.length < batchOperationsMax) {
      const at = this.#find(keyHash, reached);
      if (at === undefined) break;
      const parent = versionAt(this.#view, at + receiptOffsets.parent);
      // A damaged receipt must not lead in a circle.
      if (!isTimestamp(parent.timestamp) || parent.timestamp >= reached.timestamp) break;
      if (wanted.has(idHashAt(this.#view, at + receiptOffsets.operationId)))
        found.push(this.#ring.subarray(at, at + receiptBytes));
      reached = parent;
    }
    return { reached, receipts: Buffer.concat(found) };
  }

  get #oldest(): number {
    return Math.max(0, this.#kept - this.#capacity);
  }

  #updateIndex(): void {
    const capacity = this.#capacity;
    if (this.#indexed === 0 && this.#kept > 0) {
      this.#newest = new Float64Array(capacity).fill(-1);
      this.#distances = new Uint32Array(capacity);
    }
    for (let number = Math.max(this.#indexed, this.#oldest); number < this.#kept; number += 1) {
      const bucket = this.#bucketOf(versionAt(this.#view, this.#offsetOf(number)));
      this.#distances[number % capacity] = Math.min(number - this.#newest[bucket]!, capacity);
      this.#newest[bucket] = number;
    }
    this.#indexed = this.#kept;
  }

  /** Returns the offset of the version's receipt. */
  #find(keyHash: number, version: Version): number | undefined {
    let number = this.#newest[this.#bucketOf(version)] ?? -1;
    for (; number >= this.#oldest; number -= this.#distances[number % this.#capacity]!) {
      const at = this.#offsetOf(number);
      const isOfKey = this.#view.getUint32(at + receiptOffsets.keyHash, true) === keyHash;
      if (isOfKey && compareVersions(versionAt(this.#view, at), version) === 0) return at;
    }
    return undefined;
  }

  #offsetOf(number: number): number {
    return (number % this.#capacity) * receiptBytes;
  }

  #bucketOf({ timestamp }: Version): number {
    return (timestamp >>> 0) % this.#capacity;
  }
}
