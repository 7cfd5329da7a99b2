/**
 * A receipt says which operation has made a version of a key, and from which version (rule *Receipts*).
 * That is true whether or not the version ever takes effect, so receipts need no agreement.
 * They have the same bytes in messages and in memory, with little-endian numbers:
 *
 *     version (8 + 4) · parent (8 + 4) · key hash (4) · operation id (16) · whether the parent had a value (1) · sum, padded with zeros (20)
 */
import { type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';
import { hashKey } from '@kv/storage';

import { operationIdBytes } from '../limits.js';
import { addsToCounter, type AppliedStep, type KeyState, type UpdateRequest } from './update.js';

export interface Receipt {
  readonly version: Version;
  readonly parent: Version;
  readonly operationId: Uint8Array;
  readonly hadValue: boolean;
  /** The sum of an increment, as decimal text. */
  readonly sum: Uint8Array | undefined;
  /** A mark says only that a put or delete without a condition has made this version (rule *Expired tickets*). */
  readonly isMark?: true;
}

export const receiptBytes = 65;
export const receiptOffsets = { parent: 12, keyHash: 24, operationId: 28, hadValue: 44, sum: 45 } as const;

export function receiptsOf(changes: readonly AppliedStep<{ readonly request: UpdateRequest }>[]): Receipt[] {
  const receipts: Receipt[] = [];
  for (const { caller, version, before, after } of changes) {
    const operationId = idOf(caller.request);
    if (operationId === undefined) continue;
    const sum = addsToCounter(caller.request.update) ? (after.intent?.after ?? after).value : undefined;
    receipts.push({
      version,
      parent: before.version,
      operationId,
      hadValue: before.value !== undefined,
      sum,
    });
  }
  return receipts;
}

/** Only a write without a condition leaves its operation id in the record. */
export function marksOf({ version, operationId }: KeyState): Receipt[] {
  if (operationId === undefined || operationId.length === 0) return [];
  const parent = { timestamp: zeroTimestamp, node: 0 };
  return [{ version, parent, operationId: zeros, hadValue: false, sum: undefined, isMark: true }];
}

/** Without an id a write would leave neither a mark nor a receipt. Its ticket is unique, so it serves as one. */
export function operationIdOf(ticket: Version): Uint8Array {
  const id = Buffer.alloc(operationIdBytes);
  writeVersion(id, 0, ticket);
  return id;
}

/** Marks are kept under another hash than their key's, so that no trace takes one for a link of its chain. */
export function markHashOf(keyHash: number): number {
  return ~keyHash >>> 0;
}

/** An id of zeros counts as none, because it stands in the receipt of a touch without an id. */
export function unlessZeros(operationId: Uint8Array | undefined): Uint8Array | undefined {
  return operationId?.some((byte) => byte !== 0) === true ? operationId : undefined;
}

/** Returns undefined if there are no receipts. */
export function encodeReceipts(
  keys: readonly { readonly key: Uint8Array; readonly receipts: readonly Receipt[] }[],
): Uint8Array | undefined {
  const count = keys.reduce((sum, { receipts }) => sum + receipts.length, 0);
  if (count === 0) return undefined;
  const bytes = Buffer.allocUnsafe(count * receiptBytes).fill(0);
  let at = 0;
  for (const { key, receipts } of keys) {
    const keyHash = hashKey(key);
    for (const { version, parent, operationId, hadValue, sum, isMark } of receipts) {
      writeVersion(bytes, at, version);
      writeVersion(bytes, at + receiptOffsets.parent, parent);
      bytes.writeUInt32LE(isMark ? markHashOf(keyHash) : keyHash, at + receiptOffsets.keyHash);
      bytes.set(operationId, at + receiptOffsets.operationId);
      bytes[at + receiptOffsets.hadValue] = Number(hadValue);
      if (sum !== undefined) bytes.set(sum, at + receiptOffsets.sum);
      at += receiptBytes;
    }
  }
  return bytes;
}

export function* decodeReceipts(bytes: Uint8Array): Generator<Receipt, void> {
  const view = viewOf(bytes);
  for (let at = 0; at + receiptBytes <= bytes.length; at += receiptBytes) {
    const sum = bytes.subarray(at + receiptOffsets.sum, at + receiptBytes).filter((byte) => byte !== 0);
    yield {
      version: versionAt(view, at),
      parent: versionAt(view, at + receiptOffsets.parent),
      operationId: bytes.subarray(at + receiptOffsets.operationId, at + receiptOffsets.hadValue),
      hadValue: bytes[at + receiptOffsets.hadValue] === 1,
      sum: sum.length === 0 ? undefined : sum,
    };
  }
}

export function versionAt(view: DataView, at: number): Version {
  return { timestamp: view.getFloat64(at, true) as Timestamp, node: view.getUint32(at + 8, true) };
}

export function idHashAt(view: DataView, at: number): number {
  return (view.getInt32(at) ^ view.getInt32(at + 4) ^ view.getInt32(at + 8) ^ view.getInt32(at + 12)) >>> 0;
}

export function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

/** An update without an id gets no receipt, so a fence that meets it ends `unknown`. Only a touch gets zeros instead, so that a trace can pass it. */
function idOf({ update, receiptId }: UpdateRequest): Uint8Array | undefined {
  if (update.kind === 'touch') return receiptId ?? zeros;
  return unlessZeros(receiptId ?? (update.kind === 'write' ? update.operationId : undefined));
}

function writeVersion(bytes: Buffer, at: number, { timestamp, node }: Version): void {
  bytes.writeUInt32LE(node, bytes.writeDoubleLE(timestamp, at));
}

const zeros = new Uint8Array(operationIdBytes);
