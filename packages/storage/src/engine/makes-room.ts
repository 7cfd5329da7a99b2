import { Buffer } from 'node:buffer';

import { type EntryState, readIntent } from '../record/intent.js';
import type { RecordView } from '../record/record.js';
import { isStatusKey } from '../record/status-key.js';

/**
 * Returns whether a record is a step towards freeing memory, so that it may use the memory reserve (protocol rule *Headroom*).
 * That is true of a new expiry, of an intent that deletes a value,
 * shortens it or gives it an expiry, and of a status, which ends its intents.
 *
 * An intent for another value of the same length does not count. Otherwise ordinary commits would go on in a full cluster, and the
 * tombstones of their statuses would use up the reserve.
 */
export function makesRoom(record: RecordView, present: RecordView | undefined): boolean {
  if (!record.hasIntent)
    return isStatusKey(record.key) || (present?.tombstone === false && onlySetsExpiry(present, record));
  const { before, after } = readIntent(record);
  return (
    after.value === undefined ||
    after.value.length < (before.value?.length ?? 0) ||
    onlySetsExpiry(before, after)
  );
}

type Entry = Pick<EntryState, 'value' | 'expiresAtMs'>;

function onlySetsExpiry(before: Entry, after: Entry): boolean {
  if (before.value === undefined || after.value === undefined) return false;
  return after.expiresAtMs !== 0 && Buffer.compare(before.value, after.value) === 0;
}
