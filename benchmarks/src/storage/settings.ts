/** Writes and reads are handed over in groups of this size, which a system may turn into batches. */
export const groupSize = 1_000;

/** This many groups of writes are in flight at a time. */
export const groupsInFlight = 4;
