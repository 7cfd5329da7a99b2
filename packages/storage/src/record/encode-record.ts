import { KvError } from '@kv/errors';
import { compareVersions, isTimestamp, type Version } from '@kv/hlc';

import { writeU16, writeU32, writeU64 } from './little-endian.js';
import { keyBytesFormatMax, recordBytesMax } from '../limits.js';
import {
  batchContinuesFlag,
  checksumOffset,
  expiryFlag,
  fixedBytes,
  flagsOffset,
  formatOffset,
  intentFlag,
  keyHashOffset,
  keyLengthOffset,
  keyOffset,
  nodeOffset,
  operationIdBytes,
  operationIdFlag,
  promiseFlag,
  recordBytes,
  recordFormatVersion,
  renewedFlag,
  timestampOffset,
  tombstoneFlag,
  totalLengthOffset,
  valueLengthOffset,
  versionOffset,
} from './record-layout.js';
import { xxh32 } from './xxh32.js';

export interface RecordFields {
  /** The key has 0 to 65,535 bytes. */
  readonly key: Uint8Array;
  /** The value is empty for a tombstone. */
  readonly value: Uint8Array;
  /** The version that clients see. */
  readonly version: Version;
  /**
   * The stamp orders the copies of the key, and defaults to `version`. If it differs from that,
   * the record is renewed.
   */
  readonly stamp?: Version | undefined;
  /** If this is true, the key is deleted as of this version. */
  readonly tombstone?: boolean | undefined;
  /** The expiry in Unix milliseconds. With 0 or no value the record never expires. */
  readonly expiresAtMs?: number | undefined;
  /** 16 bytes that name the operation. */
  readonly operationId?: Uint8Array | undefined;
  /** If this is true, the next record belongs to the same atomic batch. */
  readonly batchContinues?: boolean | undefined;
  /** If this is true, the value comes from `encodeIntent`. */
  readonly hasIntent?: boolean | undefined;
}

/**
 * Encodes a mutation into bytes of its own.
 *
 * @throws KvError `invalid-argument` if a field is outside of what the format can carry
 */
export function encodeRecord(fields: RecordFields): Uint8Array {
  return encode(fields, flagsOf(fields));
}

/**
 * Encodes a promise as it lies in logs and travels between owners.
 *
 * @throws like `encodeRecord`
 */
export function encodePromise({
  key,
  ballot,
}: {
  readonly key: Uint8Array;
  readonly ballot: Version;
}): Uint8Array {
  return encode({ key, value: new Uint8Array(0), version: ballot }, promiseFlag);
}

function encode(fields: RecordFields, flags: number): Uint8Array {
  const record = new Uint8Array(recordBytesOf(fields));
  writeFields(record, 0, fields);
  record[flagsOffset] = flags;
  const keyStart = keyOffset(flags);
  writeU32(record, keyHashOffset, xxh32(record, keyStart, keyStart + fields.key.length));
  writeU32(record, checksumOffset, xxh32(record, totalLengthOffset));
  return record;
}

/**
 * Returns the size of the encoded record, a multiple of 8.
 *
 * @throws KvError `invalid-argument` if a field is outside of what the format can carry
 */
export function recordBytesOf(fields: RecordFields): number {
  refuseOutOfRange(fields);
  const length = recordBytes(flagsOf(fields), fields.key.length, fields.value.length);
  if (length > recordBytesMax) refuse(`a record of ${length} bytes exceeds ${recordBytesMax}`);
  return length;
}

/**
 * Writes all of a record except its hashes. `recordBytesOf` must have checked the fields, and the target
 * bytes must be zero.
 *
 * @returns the offset after the record
 */
export function writeFields(target: Uint8Array, start: number, fields: RecordFields): number {
  const { key, value, version, stamp = version, expiresAtMs = 0, operationId } = fields;
  const flags = flagsOf(fields);
  const end = start + recordBytes(flags, key.length, value.length);
  const keyStart = start + keyOffset(flags);
  writeU32(target, start + totalLengthOffset, end - start);
  writeU64(target, start + timestampOffset, stamp.timestamp);
  writeU32(target, start + nodeOffset, stamp.node);
  target[start + formatOffset] = recordFormatVersion;
  target[start + flagsOffset] = flags;
  writeU16(target, start + keyLengthOffset, key.length);
  writeU32(target, start + valueLengthOffset, value.length);
  if (expiresAtMs !== 0) writeU64(target, start + fixedBytes, expiresAtMs);
  if (operationId !== undefined) target.set(operationId, start + versionOffset(flags) - operationIdBytes);
  if ((flags & renewedFlag) !== 0) {
    writeU64(target, start + versionOffset(flags), version.timestamp);
    writeU32(target, keyStart - 4, version.node);
  }
  target.set(key, keyStart);
  target.set(value, keyStart + key.length);
  return end;
}

function flagsOf(fields: RecordFields): number {
  const { version, stamp, expiresAtMs = 0 } = fields;
  return (
    (fields.tombstone === true ? tombstoneFlag : 0) |
    (expiresAtMs === 0 ? 0 : expiryFlag) |
    (fields.operationId === undefined ? 0 : operationIdFlag) |
    (fields.batchContinues === true ? batchContinuesFlag : 0) |
    (fields.hasIntent === true ? intentFlag : 0) |
    (stamp === undefined || compareVersions(stamp, version) === 0 ? 0 : renewedFlag)
  );
}

function refuseOutOfRange(fields: RecordFields): void {
  const { key, value, version, stamp, expiresAtMs = 0, operationId } = fields;
  if (key.length > keyBytesFormatMax) refuse(`a key of ${key.length} bytes exceeds ${keyBytesFormatMax}`);
  refuseVersionOutOfRange(version);
  if (stamp !== undefined) refuseVersionOutOfRange(stamp);
  if (!Number.isSafeInteger(expiresAtMs) || expiresAtMs < 0) {
    refuse(`expiresAtMs ${expiresAtMs} is not a whole number of milliseconds`);
  }
  if (operationId !== undefined && operationId.length !== operationIdBytes) {
    refuse(`an operation id has ${operationIdBytes} bytes, not ${operationId.length}`);
  }
  if (fields.tombstone === true && (value.length !== 0 || expiresAtMs !== 0)) {
    refuse('a tombstone has neither value nor expiry');
  }
}

function refuseVersionOutOfRange({ timestamp, node }: Version): void {
  if (!isTimestamp(timestamp)) refuse(`${String(timestamp)} is not a timestamp`);
  if (node !== node >>> 0) refuse(`node ${node} is not an unsigned 32-bit integer`);
}

function refuse(reason: string): never {
  throw new KvError('invalid-argument', reason);
}
