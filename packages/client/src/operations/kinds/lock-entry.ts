/** Tells the entries that locks write from other data. */

/** Backups made with release 0.3 hold this form too, so it must stay recognisable. */
const lockValuePattern = /^"lock:[0-9a-f]{32}"$/;
export const lockValueBytes = 39;

/** The keys of a lock's waiters, labels and further permits have this text after the lock's name. */
export const lockKeyMark = '~lock/';

/** Returns whether `lock` or `tryLock` wrote this entry. A tool that copies entries should leave it out, because the copy has no holder. */
export function isLockEntry(entry: {
  readonly value: Uint8Array | undefined;
  readonly expiresAtMs: number | undefined;
}): boolean {
  const { value, expiresAtMs = 0 } = entry;
  if (expiresAtMs === 0 || value?.length !== lockValueBytes) return false;
  return lockValuePattern.test(Buffer.from(value).toString('latin1'));
}
