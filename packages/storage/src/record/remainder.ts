import { readU16, readU32, writeU32 } from './little-endian.js';
import {
  checksumOffset,
  expiryBytes,
  fixedBytes,
  flagsOffset,
  keyLengthOffset,
  recordBytes,
  remainderFlag,
  totalLengthOffset,
  valueLengthOffset,
  wholeOffset,
} from './record-layout.js';

/** Bytes of a head: what every record begins with, and the expiry of those that have one. */
export const recordHeadBytes = fixedBytes + expiryBytes;

export function isRemainderAt(bytes: Uint8Array, record: number): boolean {
  return (bytes[record + flagsOffset]! & remainderFlag) !== 0;
}

/** Copies the record's first `recordHeadBytes`. For a remainder it writes those that the whole record had. */
export function copyHeadAt(bytes: Uint8Array, record: number, target: Uint8Array, offset: number): void {
  for (let index = 0; index < recordHeadBytes; index += 1) target[offset + index] = bytes[record + index]!;
  if (!isRemainderAt(bytes, record)) return;
  const flags = bytes[record + flagsOffset]! & ~remainderFlag;
  const valueBytes = readU32(bytes, record + wholeOffset + 4);
  const keyBytes = readU16(bytes, record + keyLengthOffset);
  writeU32(target, offset + checksumOffset, readU32(bytes, record + wholeOffset));
  writeU32(target, offset + totalLengthOffset, recordBytes(flags, keyBytes, valueBytes));
  target[offset + flagsOffset] = flags;
  writeU32(target, offset + valueLengthOffset, valueBytes);
}

/** Returns the bytes that identify a record, which are the same whether or not its value was dropped. */
export function identityAt(bytes: Uint8Array, record: number): Uint8Array {
  const head = new Uint8Array(recordHeadBytes);
  copyHeadAt(bytes, record, head, 0);
  return head.subarray(0, fixedBytes);
}
