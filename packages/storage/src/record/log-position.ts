import type { RecordView } from './record.js';

/**
 * A record's position in the log. Later records have larger positions. Positions are not kept
 * across restarts.
 */
export type LogPosition = number & { readonly __brand: 'LogPosition' };

/** Returns the position that lies this many bytes of records earlier. Positions count in units of 8 bytes. */
export function positionBefore(position: LogPosition, bytes: number): LogPosition {
  return (position - bytes / 8) as LogPosition;
}

export interface StoredRecord {
  readonly record: RecordView;
  readonly position: LogPosition;
}
