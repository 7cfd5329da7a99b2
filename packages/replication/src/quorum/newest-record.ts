import { compareVersions, type Version } from '@kv/hlc';
import { compareRecords, type RecordHead } from '@kv/storage';

/** The newest among what replicas showed; tombstones and expired records take part like any other. Undefined = absent. */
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
 * `compareRecords`, but without walking over equal values: replicas mostly agree, and a value may have a megabyte. The
 * first 32 bytes hold version, lengths and the checksum of all the rest, verified before: equal there is equal, and where
 * they differ they decide, so that a head is enough of a record.
 */
export function compareHeld(a: RecordHead, b: RecordHead): number {
  return a === b || sameHeader(a.bytes, b.bytes) ? 0 : compareRecords(a, b);
}

function sameHeader(a: Uint8Array, b: Uint8Array): boolean {
  for (let index = 0; index < headerBytes; index += 1) if (a[index] !== b[index]) return false;
  return true;
}

const headerBytes = 32;

/** Whether a ballot or promise is above a record; any is above none. */
export function isAbove(ballot: Version, record: RecordHead | undefined): boolean {
  return record === undefined || compareVersions(ballot, record.stamp) > 0;
}

/** Rule 17: one version, two contents. Must never happen; the larger bytes win, and somebody should be told. */
export function versionsClash(a: RecordHead, b: RecordHead): boolean {
  return compareHeld(a, b) !== 0 && compareVersions(a.stamp, b.stamp) === 0;
}
