/** The times and sizes of exports and cuts that no page names. */

/** The least time between the pauses of a member for two cuts, so that many watches cannot hold up the writers. */
export const cutGapMs = 500;

/** A cut is given up after this time, because its client waits only five seconds for the next mark. */
export const cutMsMax = 3_000;

/** An export that is being read tells its members this often to keep their images. */
export const imageRenewalMs = 1_000;

/** The pages that an export fetches at once. On a long link it fetches more, if they are small. */
export const exportAheadPages = 8;

/** A member has this long to answer one read of its image. */
export const imageReadTimeoutMs = 5_000;

/** A read of an image that got no answer is repeated this many times. */
export const imageReadRetriesMax = 2;

/** The time before a read of an image is repeated, in which a lost connection can come back. */
export const imageReadRetryMs = 500;
