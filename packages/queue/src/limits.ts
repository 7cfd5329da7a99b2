/**
 * @limit The data of one job, as JSON.
 * @remarks Each extension of a lease writes the whole job again.
 */
export const jobBytesMax = 1024 * 1024;

/**
 * @limit The id of a job.
 * @remarks It must fit into a key, behind the queue's prefix.
 */
export const idBytesMax = 512;

/**
 * @limit How often a job can be tried.
 * @setBy `attempts`
 * @remarks The stored attempt has a fixed width.
 */
export const attemptsMax = 999_999;

/** No delay is longer than about thirty years, so that every time fits into a key. */
export const delayMsMax = 1e12;

/** A dead job keeps this many characters of its error. */
export const errorLengthMax = 4_000;

/** The jobs that one transaction takes. Each may use three of its 1,024 keys. */
export const batchJobsMax = 256;
