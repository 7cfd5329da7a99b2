/**
 * The key of a transaction's status (protocol rule *Decide*) has 1,028 bytes of 0xff, and then the transaction's id.
 * It is longer than any key of a cluster's clients, so none can name it.
 * It also sorts behind them all, so one bound keeps statuses out of every listing.
 */
import { Buffer } from 'node:buffer';

import type { Version } from '@kv/hlc';

import { readTransactionId, type TransactionId, writeTransactionId } from './intent.js';
import { lastWordFor, xxh32 } from './xxh32.js';

const prefix = new Uint8Array(1_028).fill(0xff);

export const statusKeyBytes = prefix.length + 16;

/** All keys of clients lie before this one, and all statuses behind it. */
export const statusesBegin: Uint8Array = prefix;

export function statusKeyOf(id: TransactionId): Uint8Array {
  const key = Buffer.allocUnsafe(statusKeyBytes);
  key.set(prefix);
  writeTransactionId(key, prefix.length, id);
  return key;
}

export function isStatusKey(key: Uint8Array): boolean {
  return key.length === statusKeyBytes && Buffer.compare(key.subarray(0, prefix.length), prefix) === 0;
}

export function transactionOfStatus(key: Uint8Array): TransactionId {
  return readTransactionId(key, prefix.length);
}

/** Returns the id of a new transaction, whose status has the owners of the given key (rule *Leftovers*). */
export function transactionIdNear(
  key: Uint8Array,
  { timestamp, node }: Version,
  partitions: number,
): TransactionId {
  const hash = xxh32(statusKeyOf({ timestamp, node, salt: 0 }));
  // Only the bits of the partition are taken over. Equal hashes would crowd one place of the index.
  const withinPartition = 0xffff_ffff >>> Math.log2(partitions);
  const wanted = (xxh32(key) & ~withinPartition) | (hash & withinPartition);
  return { timestamp, node, salt: lastWordFor(wanted, hash) };
}
