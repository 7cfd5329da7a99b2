/**
 * An *intent* is a record with a write that a transaction has prepared,
 * beside the entry that it would replace (protocol rule *Intents*).
 * Its header has the new entry's version, and is neither a tombstone nor has an expiry. So expiry and purging leave it alone.
 *
 *     offset  bytes  field of the record's value
 *          0     16  id              of the transaction: timestamp, node and salt
 *         16     12  old version     timestamp and node
 *         28     12  old entry       its expiry (8 bytes), and the length of its value plus 1, or 0 for a tombstone (4 bytes)
 *         40     12  new entry       likewise
 *         52         old value, new value
 */
import type { Timestamp, Version } from '@kv/hlc';

import { encodeRecord } from './encode-record.js';
import { newOffset, oldOffset, oldVersionOffset } from './intent-layout.js';
import { readU32, readU64, writeU32, writeU64 } from './little-endian.js';
import { readRecord, type RecordView } from './record.js';
import { intentHeaderBytes } from './record-layout.js';

/** The salt puts the key of the transaction's status into the partition of a written key. */
export interface TransactionId extends Version {
  readonly salt: number;
}

/** An entry, or the tombstone in its place. */
export interface EntryState {
  /** The value is undefined if the key is absent, deleted or expired. */
  readonly value: Uint8Array | undefined;
  /** The version's `node` is 0 if no write of the key is known. */
  readonly version: Version;
  /** The expiry in Unix milliseconds, or 0 if the entry never expires. */
  readonly expiresAtMs: number;
}

export interface Intent {
  readonly id: TransactionId;
  readonly before: EntryState;
  readonly after: EntryState;
}

/** Returns the value of the intent's record, whose version must be that of `after`. */
export function encodeIntent({ id, before, after }: Intent): Uint8Array {
  const oldEnd = intentHeaderBytes + (before.value?.length ?? 0);
  // A short buffer is cut from Node's pool, because a separate allocation costs ten times as much.
  const bytes = Buffer.allocUnsafe(oldEnd + (after.value?.length ?? 0));
  writeTransactionId(bytes, 0, id);
  writeVersion(bytes, oldVersionOffset, before.version);
  const writeEntry = ({ value, expiresAtMs }: EntryState, offset: number, start: number): void => {
    writeU64(bytes, offset, value === undefined ? 0 : expiresAtMs);
    writeU32(bytes, offset + 8, value === undefined ? 0 : value.length + 1);
    if (value !== undefined) bytes.set(value, start);
  };
  writeEntry(before, oldOffset, intentHeaderBytes);
  writeEntry(after, newOffset, oldEnd);
  return bytes;
}

/** Decodes the intent in a record. The old and the new value are not copied, and share the record's memory. */
export function readIntent({ value: bytes, version }: Pick<RecordView, 'value' | 'version'>): Intent {
  const readEntry = (version: Version, offset: number, start: number): EntryState => {
    const length = readU32(bytes, offset + 8) - 1;
    const value = length < 0 ? undefined : bytes.subarray(start, start + length);
    return { value, version, expiresAtMs: readU64(bytes, offset) };
  };
  const before = readEntry(readVersion(bytes, oldVersionOffset), oldOffset, intentHeaderBytes);
  const after = readEntry(version, newOffset, intentHeaderBytes + (before.value?.length ?? 0));
  return { id: readTransactionId(bytes, 0), before, after };
}

/** Returns whether the intent, whose record's value begins at `start`, lies on a key that has no value yet. */
export function createsKey(bytes: Uint8Array, start: number): boolean {
  return readU32(bytes, start + oldOffset + 8) === 0;
}

/** Returns the record as it would be with one of the two entries of its intent. Such a record is for showing, and must not be stored. */
export function resolveIntent(record: RecordView, entry: 'before' | 'after'): RecordView {
  const { value, version, expiresAtMs } = readIntent(record)[entry];
  const { key, stamp } = record;
  const tombstone = value === undefined;
  return readRecord(encodeRecord({ key, value: value ?? noBytes, version, stamp, expiresAtMs, tombstone }));
}

export function writeTransactionId(bytes: Uint8Array, offset: number, id: TransactionId): void {
  writeVersion(bytes, offset, id);
  writeU32(bytes, offset + 12, id.salt);
}

export function readTransactionId(bytes: Uint8Array, offset: number): TransactionId {
  const { timestamp, node } = readVersion(bytes, offset);
  return { timestamp, node, salt: readU32(bytes, offset + 12) };
}

function writeVersion(bytes: Uint8Array, offset: number, { timestamp, node }: Version): void {
  writeU64(bytes, offset, timestamp);
  writeU32(bytes, offset + 8, node);
}

function readVersion(bytes: Uint8Array, offset: number): Version {
  return { timestamp: readU64(bytes, offset) as Timestamp, node: readU32(bytes, offset + 8) };
}

const noBytes = new Uint8Array(0);
