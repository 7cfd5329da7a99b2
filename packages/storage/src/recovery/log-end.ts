/** Says which batches of a log file count, and which of them must be there. */
export interface LogEnd {
  /**
   * Batches after this one do not count, because they count as never synced. With Infinity every
   * whole batch counts.
   */
  readonly lastBatch: number;
  /** Batches up to this one were on stable storage. Infinity means all that are in the file. */
  readonly syncedThrough: number;
}

/** This end is used if nothing is known beyond what the file itself says. */
export const unknownEnd: LogEnd = { lastBatch: Infinity, syncedThrough: 0 };

/** The whole file was synced, but its length is unknown. */
export const syncedWhole: LogEnd = { lastBatch: Infinity, syncedThrough: Infinity };
