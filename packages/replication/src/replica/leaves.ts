/**
 * Finds the few records in which two copies differ, without sending the others. Records are dealt into leaves by the hash of their
 * key. One copy tells a sum for each leaf; the other answers with the keys and heads of the leaves whose sums differ.
 */
import { copyHead, headOf, recordHeadBytes, type RecordView, wholeBytesOf } from '@kv/storage';
import { nameOf } from '@kv/watch';

import { compareHeld } from '../messages/newest-record.js';
import type { Differences } from '../messages/replies.js';

export function leafSums(records: readonly RecordView[], leaves: number): Uint32Array {
  const sums = new Uint32Array(leaves);
  const head = Buffer.alloc(recordHeadBytes);
  for (const record of records) {
    // A head begins with the checksum of the whole record, also that of a remainder.
    copyHead(record, head, 0);
    sums[record.keyHash % leaves]! += head.readUInt32LE(0);
  }
  return sums;
}

/** Compares another replica's sums with these records, and returns the leaves that differ and what they hold. */
export function differencesFrom(sums: Uint32Array, records: readonly RecordView[]): Differences {
  const own = leafSums(records, sums.length);
  const differs = (leaf: number): boolean => own[leaf] !== sums[leaf];
  const held = records.filter(({ keyHash }) => differs(keyHash % sums.length));
  return {
    leaves: [...sums.keys()].filter(differs),
    held: held.map((record) => ({ key: record.key, head: headOf(record) })),
  };
}

export interface WantedKey {
  readonly key: Uint8Array;
  /** The size of the other replica's record, if that replica has shown its head. */
  readonly recordBytes?: number;
}

/** Works out from the other replica's answer which keys to fetch from it, and which records to send to it. */
export function reconcile(
  theirs: Differences,
  ours: readonly RecordView[],
  leaves: number,
): { readonly fetch: WantedKey[]; readonly send: RecordView[] } {
  const differing = new Set(theirs.leaves);
  const unmatched = ours.filter(({ keyHash }) => differing.has(keyHash % leaves));
  const send = new Map(unmatched.map((record) => [nameOf(record.key), record]));
  const fetch: WantedKey[] = [];
  for (const { key, head } of theirs.held) {
    const name = nameOf(key);
    const own = send.get(name);
    const order = own === undefined ? 1 : compareHeld(head, own);
    if (order > 0) fetch.push({ key, recordBytes: wholeBytesOf(head) });
    if (order >= 0) send.delete(name);
  }
  return { fetch, send: [...send.values()] };
}
