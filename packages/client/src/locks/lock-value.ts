import type { Random } from '../ports.js';

/** Backups made with release 0.3 hold this form too, so it must stay recognisable. */
const lockValuePattern = /^"lock:[0-9a-f]{32}"$/;
const lockValueBytes = 39;

/** A unique value for one acquisition. It is a JSON string, so that a scan can decode it with each of the named encodings. */
export function newLockValue(random: Random): Buffer {
  const digits = Array.from({ length: 4 }, () => random.uint32().toString(16).padStart(8, '0'));
  return Buffer.from(`"lock:${digits.join('')}"`);
}

/** Returns whether `lock` or `tryLock` wrote this entry. A tool that copies entries should leave it out, because the copy has no holder. */
export function isLockEntry(entry: {
  readonly value: Uint8Array | undefined;
  readonly expiresAtMs: number | undefined;
}): boolean {
  const { value, expiresAtMs = 0 } = entry;
  if (expiresAtMs === 0 || value?.length !== lockValueBytes) return false;
  return lockValuePattern.test(Buffer.from(value).toString('latin1'));
}
