import { physicalMs, type Timestamp } from '@kv/hlc';

import { expiryAt, flagsAt, timestampAt } from '../memory/record-words.js';
import { tombstoneFlag } from '../record/record-layout.js';

/** Whether the record was deleted, or had expired, before the floor. Every copy says the same: no clock is asked. */
export function isPurgedAt(words: Int32Array, record: number, purgedBelow: Timestamp): boolean {
  if (timestampAt(words, record) >= purgedBelow) return false;
  if ((flagsAt(words, record) & tombstoneFlag) !== 0) return true;
  const expiresAtMs = expiryAt(words, record);
  return expiresAtMs !== 0 && expiresAtMs < physicalMs(purgedBelow);
}
