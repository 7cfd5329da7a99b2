import { batchHeaderBytes } from '../format/frame.js';
import { logFileBytesMax } from '../limits.js';

/** Says which batches of a log file count, and which of them must be there. */
export interface LogEnd {
  /**
   * Batches after this one do not count, because they count as never synced. With Infinity every
   * whole batch counts.
   */
  readonly lastBatch: number;
  /** Batches up to this one were on stable storage. Infinity means all that are in the file. */
  readonly syncedThrough: number;
  /** Is true if a later log repeats the batches after `syncedThrough`, so that damage there loses nothing. */
  readonly isRestRepeated?: boolean;
}

/** No log has this many batches. The log after an unreadable one skips as many numbers, which shows that it could not tell that one's end. */
export const unreadBatches = Math.ceil(logFileBytesMax / batchHeaderBytes);

/** This end is used if nothing is known beyond what the file itself says. */
export const unknownEnd: LogEnd = { lastBatch: Infinity, syncedThrough: 0 };

/** The whole file was synced, but its length is unknown. */
export const syncedWhole: LogEnd = { lastBatch: Infinity, syncedThrough: Infinity };
