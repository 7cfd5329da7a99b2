import type { RecordView } from '../record/record.js';

/**
 * A record's position in the log. Later records have larger positions. Positions are not kept
 * across restarts.
 */
export type LogPosition = number & { readonly __brand: 'LogPosition' };

export interface StoredRecord {
  readonly record: RecordView;
  readonly position: LogPosition;
}
