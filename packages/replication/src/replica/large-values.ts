import { valueBytesMaxBeforeUpgrade } from '@kv/arguments';
import {
  formatLevels,
  readIntent,
  readRecord,
  recordLengthAt,
  type RecordView,
  type StorageEngine,
} from '@kv/storage';

/**
 * Returns whether the records must be refused, because one has a large value while older releases still open the directory (rule 36).
 * The next probe or request of the member that holds the value raises the format.
 */
export function lacksFormatFor(
  engine: Pick<StorageEngine, 'formatLevel'>,
  records: Uint8Array | readonly RecordView[],
): boolean {
  if (engine.formatLevel >= formatLevels.largeValues) return false;
  if (!ArrayBuffer.isView(records)) return records.some(hasLargeValue);
  // The bytes are not verified yet. An invalid length ends the search, and the engine then refuses them all.
  for (let offset = 0; records.length - offset > valueBytesMaxBeforeUpgrade;) {
    const length = recordLengthAt(records, offset);
    if (length === undefined) break;
    if (length > valueBytesMaxBeforeUpgrade && hasLargeValue(readRecord(records, offset))) return true;
    offset += length;
  }
  return false;
}

/** Returns whether the record's value, or one of the two in its intent, is larger than releases before 0.9 allow. */
export function hasLargeValue(record: RecordView): boolean {
  if (!isLarge(record.bytes)) return false;
  if (!record.hasIntent) return isLarge(record.value);
  const { before, after } = readIntent(record);
  return isLarge(before.value) || isLarge(after.value);
}

function isLarge(bytes: Uint8Array | undefined): boolean {
  return bytes !== undefined && bytes.length > valueBytesMaxBeforeUpgrade;
}
