/** Where the fields of an intent lie in its record's value. `intent.ts` draws them. */
import { isTimestamp } from '@kv/hlc';

import { readU32, readU64 } from './little-endian.js';
import { intentHeaderBytes } from './record-layout.js';

export const oldVersionOffset = 16;
export const oldOffset = 28;
export const newOffset = 40;

/**
 * Returns whether `encodeIntent` can have written the value in `bytes[start, end)`. Any other would fail every read and settle of its
 * key.
 */
export function isIntent(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start < intentHeaderBytes) return false;
  const valueBytes = entryBytes(bytes, start + oldOffset) + entryBytes(bytes, start + newOffset);
  return (
    start + intentHeaderBytes + valueBytes === end &&
    isTimestamp(readU64(bytes, start)) &&
    isTimestamp(readU64(bytes, start + oldVersionOffset))
  );
}

/** Returns the length of an entry's value, or Infinity if its expiry is not valid. */
function entryBytes(bytes: Uint8Array, offset: number): number {
  const expiresAtMs = readU64(bytes, offset);
  const length = readU32(bytes, offset + 8) - 1;
  const isValid = length < 0 ? expiresAtMs === 0 : Number.isSafeInteger(expiresAtMs);
  return isValid ? Math.max(length, 0) : Infinity;
}
