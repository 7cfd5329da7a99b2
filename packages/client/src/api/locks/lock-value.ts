/** The values of a lock's keys. All have the form that `isLockEntry` accepts, and end with the id of a call. */
import { isLockEntry, lockValueBytes } from '../../operations/kinds/lock-entry.js';
import type { Random } from '../../ports.js';
import type { StoredEntry } from '../updates/stored-entries.js';

/** The value of a call that has waited in the queue begins like this. A random value that does so too only costs its release two requests. */
const fromQueueStart = '"lock:11ae11ae';

/** A vacancy has no holder, and anybody may replace it. A random value begins like this with a chance of 2 ** -72. */
const vacancyStart = '"lock:000000000000000000';

/** A unique value for one acquisition. It is a JSON string, so that a scan can decode it with each of the named encodings. */
export function newLockValue(random: Random, { hasWaited } = { hasWaited: false }): Buffer {
  const digits = Array.from({ length: 4 }, () => random.uint32().toString(16).padStart(8, '0'));
  const value = Buffer.from(`"lock:${digits.join('')}"`);
  if (hasWaited) value.write(fromQueueStart);
  return value;
}

/** Returns the last 14 digits of a value. They name a call in its place, its permit and the vacancy that it leaves. */
export function idOf(value: Uint8Array): string {
  return Buffer.from(value.subarray(vacancyStart.length, lockValueBytes - 1)).toString('latin1');
}

export function isFromQueue(value: Buffer): boolean {
  return value.toString('latin1', 0, fromQueueStart.length) === fromQueueStart;
}

export function vacancyAfter(value: Buffer): Buffer {
  return Buffer.from(`${vacancyStart}${idOf(value)}"`);
}

export function isVacancy(entry: StoredEntry | undefined): boolean {
  return entry !== undefined && isLockEntry(entry) && entry.value.toString('latin1').startsWith(vacancyStart);
}
