import type { Segment } from './segment.js';

/** The place of records that were copied to a segment but not yet accepted. */
export interface Staged {
  readonly segment: Segment;
  readonly start: number;
  readonly end: number;
  readonly records: number;
  /** The union of the records' flags. */
  readonly flags: number;
}

/** The result of the last `offer`. The object is reused, so do not keep it. */
export interface Offered {
  readonly offer: 'stored' | 'already' | 'newer';
  /** Location of the record of this key that was here, 0 if there was none. */
  readonly present: number;
  /** Is true if the stored record had the same stamp and different bytes, which must never happen. */
  readonly isClash: boolean;
}
