import type { Version } from '@kv/hlc';
import { readRecord, type RecordView } from '@kv/storage';

export interface FoundRecord {
  readonly key: string;
  /** Orders the copies of the key. */
  readonly stamp: Version;
  readonly version: Version;
  readonly operationId: string | undefined;
}

const fixedBytes = 32;
const formatVersion = 1;
const flagsOffset = 21;
const keyLengthOffset = 22;
const expiry = { flag: 2, bytes: 8 };
const operationId = { flag: 4, bytes: 16 };
/** This field is present in the remainder that an expired record leaves. */
const remainder = { flag: 16, bytes: 8 };
/** This field holds the record's version, if that differs from its stamp. */
const renewed = { flag: 32, bytes: 12 };

/**
 * Finds the intact records, except promises, in the bytes of any file of the store. It does not know the file
 * formats: it tests for a record's checksum at every multiple of 8. So the evidence of what is on a disk does
 * not depend on the code that it judges.
 */
export function scanRecords(bytes: Uint8Array, found: (record: FoundRecord) => void): void {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let offset = 0;
  while (offset + fixedBytes <= buffer.length) {
    const record = recordAt(buffer, offset);
    if (record === undefined) offset += 8;
    else {
      if (!record.isPromise) found(describe(record, buffer, offset));
      offset += record.bytes.length;
    }
  }
}

function recordAt(buffer: Buffer, offset: number): RecordView | undefined {
  const length = buffer.readUInt32LE(offset + 4);
  if (length < fixedBytes || length % 8 !== 0 || length > buffer.length - offset) return undefined;
  if (buffer[offset + 20] !== formatVersion) return undefined;
  try {
    return readRecord(buffer, offset);
  } catch {
    return undefined;
  }
}

/** Reads the fields in place, because views of them would be most of the buffers that a run allocates. */
function describe({ stamp, version }: RecordView, buffer: Buffer, offset: number): FoundRecord {
  const flags = buffer[offset + flagsOffset]!;
  const fieldBytes = ({ flag, bytes }: { flag: number; bytes: number }) => ((flags & flag) === 0 ? 0 : bytes);
  const idAt = offset + fixedBytes + fieldBytes(expiry) + fieldBytes(remainder);
  const hasId = (flags & operationId.flag) !== 0;
  const idEnd = idAt + fieldBytes(operationId);
  const keyAt = idEnd + fieldBytes(renewed);
  return {
    key: buffer.toString('latin1', keyAt, keyAt + buffer.readUInt16LE(offset + keyLengthOffset)),
    stamp,
    version,
    operationId: hasId ? buffer.toString('hex', idAt, idEnd) : undefined,
  };
}

export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex');
}
