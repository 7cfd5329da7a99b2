/** Where the fields of an intent lie in its record's value. `intent.ts` draws them. */
import { isTimestamp } from '@kv/hlc';

import { readU32, readU64 } from './little-endian.js';
import { intentHeaderBytes } from './record-layout.js';

export const oldVersionOffset = 16;
export const oldOffset = 28;
export const newOffset = 40;

/** Returns whether `encodeIntent` can have written this value. Any other would fail every read and settle of its key. */
export function isIntent(value: Uint8Array): boolean {
  if (value.length < intentHeaderBytes) return false;
  let bytes = intentHeaderBytes;
  for (const offset of [oldOffset, newOffset]) {
    const expiresAtMs = readU64(value, offset);
    const length = readU32(value, offset + 8) - 1;
    if (length < 0 ? expiresAtMs !== 0 : !Number.isSafeInteger(expiresAtMs)) return false;
    bytes += Math.max(length, 0);
  }
  return (
    bytes === value.length && isTimestamp(readU64(value, 0)) && isTimestamp(readU64(value, oldVersionOffset))
  );
}
