import type { Timestamp, Version } from '@kv/hlc';

import { faultOfFields } from '../../record/record.js';
import {
  batchContinuesFlag,
  expiryFlag,
  fixedBytes,
  intentFlag,
  operationIdFlag,
  promiseFlag,
  recordFormatVersion,
  remainderFlag,
  renewedFlag,
  tombstoneFlag,
} from '../../record/record-layout.js';
import { isStatusKey, statusKeyBytes } from '../../record/status-key.js';
import { PiecewiseXxh32, xxh32Words } from './xxh32-words.js';

/**
 * A record's header read as words, where the record lies aligned in a segment. The layout is drawn in
 * `record-layout.ts`; `record` is the number of the record's first word.
 */
export const checksumWord = 0;
export const lengthWord = 1;
export const timestampLowWord = 2;
export const timestampHighWord = 3;
export const nodeWord = 4;
/** This word holds the format version, the flags and the key length, in 8, 8 and 16 bits. */
export const shapeWord = 5;
export const valueLengthWord = 6;
export const keyHashWord = 7;
export const expiryWord = 8;
/** Only a remainder has these two words. */
export const wholeChecksumWord = 10;
export const wholeValueLengthWord = 11;

export function shapeOf(flags: number, keyBytes: number): number {
  return recordFormatVersion | (flags << 8) | (keyBytes << 16);
}

export function lengthAt(words: Int32Array, record: number): number {
  return words[record + lengthWord]!;
}

export function flagsAt(words: Int32Array, record: number): number {
  return (words[record + shapeWord]! >>> 8) & 0xff;
}

export function keyBytesAt(words: Int32Array, record: number): number {
  return words[record + shapeWord]! >>> 16;
}

export function timestampAt(words: Int32Array, record: number): number {
  return (
    (words[record + timestampHighWord]! >>> 0) * 0x1_0000_0000 + (words[record + timestampLowWord]! >>> 0)
  );
}

/** Returns the expiry in Unix milliseconds, or 0 for never. */
export function expiryAt(words: Int32Array, record: number): number {
  if ((flagsAt(words, record) & expiryFlag) === 0) return 0;
  return (words[record + expiryWord + 1]! >>> 0) * 0x1_0000_0000 + (words[record + expiryWord]! >>> 0);
}

/**
 * Returns the number of words before the key. The flags for expiry and operation id happen to equal the sizes
 * of their fields, 2 and 4 words. The remainder flag is 8 times its field's size. A version takes 3 words.
 */
export function headerWords(flags: number): number {
  return (
    (fixedBytes >>> 2) +
    (flags & (expiryFlag | operationIdFlag)) +
    ((flags & remainderFlag) >>> 3) +
    3 * ((flags & renewedFlag) >>> 5)
  );
}

export function stampAt(words: Int32Array, record: number): Version {
  return { timestamp: timestampAt(words, record) as Timestamp, node: words[record + nodeWord]! >>> 0 };
}

export function isPromiseAt(words: Int32Array, record: number): boolean {
  return (flagsAt(words, record) & promiseFlag) !== 0;
}

export function hasIntentAt(words: Int32Array, record: number): boolean {
  return (flagsAt(words, record) & intentFlag) !== 0;
}

/** Returns whether the record is the status of a transaction that is committed. A closed status is a tombstone. */
export function isCommittedStatusAt(words: Int32Array, record: number): boolean {
  if (keyBytesAt(words, record) !== statusKeyBytes) return false;
  return (flagsAt(words, record) & tombstoneFlag) === 0 && isStatusKey(keyAt(words, record));
}

/** The checksum that the record had before its value was dropped, if it was. */
export function wholeChecksumAt(words: Int32Array, record: number): number {
  return words[record + (isRemainderAt(words, record) ? wholeChecksumWord : checksumWord)]!;
}

export function isRemainderAt(words: Int32Array, record: number): boolean {
  return (flagsAt(words, record) & remainderFlag) !== 0;
}

/** Returns whether two keys of the same length are equal. Each must begin at a word boundary. */
export function sameKey(
  a: Int32Array,
  aStart: number,
  b: Int32Array,
  bStart: number,
  bytes: number,
): boolean {
  const whole = bytes >>> 2;
  for (let word = 0; word < whole; word += 1) if (a[aStart + word] !== b[bStart + word]) return false;
  const over = bytes & 3;
  // Ignore the bytes after the key in its last word, which are value or padding.
  return over === 0 || (a[aStart + whole]! ^ b[bStart + whole]!) << (32 - (over << 3)) === 0;
}

/** Verifies everything about the record. @returns its length in bytes, 0 if it is not intact or ends beyond `endBytes` */
export function verifyAt(words: Int32Array, record: number, endBytes: number): number {
  const length = consistentLengthAt(words, record, endBytes);
  if (length === 0) return 0;
  if (xxh32Words(words, record + lengthWord, length - 4) !== words[record]) return 0;
  return fieldsAreRight(words, record) ? length : 0;
}

/**
 * Works like `verifyAt`, but yields after every `hashSliceBytes`, so that the caller can let other work run.
 */
export function* verifyInSlices(
  words: Int32Array,
  record: number,
  endBytes: number,
): Generator<undefined, number> {
  const length = consistentLengthAt(words, record, endBytes);
  if (length === 0) return 0;
  const hash = new PiecewiseXxh32();
  let word = record + lengthWord;
  let left = length - 4;
  for (; left > hashSliceBytes; left -= hashSliceBytes) {
    hash.add(words, word, hashSliceBytes >>> 4);
    word += hashSliceBytes >>> 2;
    yield;
  }
  if (hash.end(words, word, left) !== words[record]) return 0;
  return fieldsAreRight(words, record) ? length : 0;
}

/** Hashing this much takes a millisecond or two. Verify longer records in slices if other work is waiting. */
export const hashSliceBytes = 2 * 1024 * 1024;

/** The record's length, if its fields agree about it and it ends at or before `endBytes`; else 0. */
function consistentLengthAt(words: Int32Array, record: number, endBytes: number): number {
  const room = endBytes - (record << 2);
  if (room < fixedBytes) return 0;
  const length = words[record + lengthWord]!;
  if (length < fixedBytes || length > room || (length & 7) !== 0) return 0;
  if ((words[record + shapeWord]! & 0xff) !== recordFormatVersion) return 0;
  const used = usedBytesAt(words, record);
  return ((used + 7) & ~7) === length && used <= length ? length : 0;
}

/** Returns the record's length without its padding. */
function usedBytesAt(words: Int32Array, record: number): number {
  const shape = words[record + shapeWord]!;
  return (headerWords((shape >>> 8) & 0xff) << 2) + (shape >>> 16) + (words[record + valueLengthWord]! >>> 0);
}

/** Checks the remaining fields of a record whose length and checksum are right. */
function fieldsAreRight(words: Int32Array, record: number): boolean {
  if (isValidPlainRecord(words, record)) return true;
  const bytes = new Uint8Array(words.buffer, words.byteOffset + (record << 2), lengthAt(words, record));
  return faultOfFields(bytes, 0, bytes.length) === undefined;
}

/** This fast path accepts ordinary puts and deletes. It must accept no record that `faultOfFields` refuses. */
function isValidPlainRecord(words: Int32Array, record: number): boolean {
  const flags = flagsAt(words, record);
  const kind = flags & ~(operationIdFlag | batchContinuesFlag);
  if (kind === expiryFlag) {
    const high = words[record + expiryWord + 1]! >>> 0;
    if (high > 0x1f_ffff || (high === 0 && words[record + expiryWord] === 0)) return false;
  } else if (kind === tombstoneFlag) {
    if (words[record + valueLengthWord] !== 0) return false;
  } else if (kind !== 0) return false;
  if (words[record + timestampHighWord]! >>> 0 > 0x1f_ffff) return false;
  const keyHash = xxh32Words(words, record + headerWords(flags), keyBytesAt(words, record));
  return keyHash === words[record + keyHashWord] && paddingIsZero(words, record);
}

function paddingIsZero(words: Int32Array, record: number): boolean {
  const length = lengthAt(words, record);
  const padding = length - usedBytesAt(words, record);
  if (padding === 0) return true;
  const last = record + (length >>> 2) - 1;
  if (padding < 4) return words[last]! >>> (32 - (padding << 3)) === 0;
  if (words[last] !== 0) return false;
  return padding === 4 || words[last - 1]! >>> (32 - ((padding - 4) << 3)) === 0;
}

/** Returns the offset of the record's value, in bytes from the start of `words`. */
export function valueStartAt(words: Int32Array, record: number): number {
  return ((record + headerWords(flagsAt(words, record))) << 2) + keyBytesAt(words, record);
}

/** A view of the record's key. */
export function keyAt(words: Int32Array, record: number): Uint8Array {
  const start = (record + headerWords(flagsAt(words, record))) << 2;
  return new Uint8Array(words.buffer, words.byteOffset + start, keyBytesAt(words, record));
}
