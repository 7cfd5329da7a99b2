import { physicalMs, type Timestamp } from '@kv/hlc';

import { expiryAt, flagsAt, timestampAt } from '../memory/records/record-words.js';
import { tombstoneFlag } from '../record/record-layout.js';

/**
 * Returns whether the record was deleted, or had expired, before the floor. No clock is read,
 * so all replicas agree.
 */
export function isPurgedAt(words: Int32Array, record: number, purgedBelow: Timestamp): boolean {
  if (timestampAt(words, record) >= purgedBelow) return false;
  if ((flagsAt(words, record) & tombstoneFlag) !== 0) return true;
  const expiresAtMs = expiryAt(words, record);
  return expiresAtMs !== 0 && expiresAtMs < physicalMs(purgedBelow);
}
