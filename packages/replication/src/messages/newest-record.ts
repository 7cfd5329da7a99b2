import { compareVersions, type Version } from '@kv/hlc';
import { compareRecords, type RecordHead } from '@kv/storage';

/**
 * Returns the newest of the records that replicas showed, or undefined if they showed none. Tombstones and expired
 * records count like any other.
 */
export function newestRecord<Record extends RecordHead>(
  shown: readonly (Record | undefined)[],
): Record | undefined {
  let newest: Record | undefined;
  for (const record of shown) {
    if (record !== undefined && (newest === undefined || compareHeld(record, newest) > 0)) newest = record;
  }
  return newest;
}

/**
 * Works like `compareRecords`, but does not walk over equal values, because replicas mostly agree and a value may have a
 * megabyte. The first 32 bytes hold the version, the lengths and the verified checksum of the rest. If they are equal, so
 * are the records, and if they differ, they decide the order. So the head of a record is enough.
 */
export function compareHeld(a: RecordHead, b: RecordHead): number {
  return a === b || sameHeader(a.bytes, b.bytes) ? 0 : compareRecords(a, b);
}

function sameHeader(a: Uint8Array, b: Uint8Array): boolean {
  for (let index = 0; index < headerBytes; index += 1) if (a[index] !== b[index]) return false;
  return true;
}

const headerBytes = 32;

/** Returns whether a ballot or promise is above the record. Every ballot is above a missing record. */
export function isAbove(ballot: Version, record: RecordHead | undefined): boolean {
  return record === undefined || compareVersions(ballot, record.stamp) > 0;
}

/**
 * Returns whether two records have one version but different bytes (rule *Clocks*). That must never happen. The larger bytes
 * win, and an alarm is raised.
 */
export function versionsClash(a: RecordHead, b: RecordHead): boolean {
  return compareHeld(a, b) !== 0 && compareVersions(a.stamp, b.stamp) === 0;
}
