/**
 * @limit The data of one job, and its result, as JSON.
 * @remarks Each extension of a lease writes the whole job again.
 */
export const jobBytesMax = 1024 * 1024;

/**
 * @limit The id of a job.
 * @remarks It must fit into a key, behind the queue's prefix.
 */
export const idBytesMax = 512;

/**
 * @limit The group of a job.
 * @remarks It must fit into a key, where each of its bytes may take three.
 */
export const groupBytesMax = 200;

/**
 * @limit The highest priority of a job. Its negative is the lowest.
 * @remarks A worker looks at each priority that has due jobs before it starts one.
 */
export const priorityMax = 100;

/**
 * @limit The highest limit for the running jobs of one group.
 * @setBy `groupConcurrency`
 * @remarks Each running job of such a group has a key that all workers watch.
 */
export const groupConcurrencyMax = 1_000;

/**
 * @limit The progress of a job, as JSON.
 * @remarks Handlers write it often.
 */
export const progressBytesMax = 16 * 1024;

/**
 * @limit How often a job can be tried.
 * @setBy `attempts`
 * @remarks The stored attempt has a fixed width.
 */
export const attemptsMax = 999_999;

/**
 * @limit The `RateLimitError`s in a row after which a job still keeps its place.
 * @remarks A job that a provider always refuses would otherwise stop the queue.
 */
export const refusalsInPlaceMax = 2;

/**
 * @limit The `RateLimitError`s in a row after which a job is dead, if `refusedMsMax` has passed too.
 * @remarks A job that has only sat through a long pause must not die.
 */
export const refusalsMax = 10;

/**
 * @limit The time from the first of those errors until the job is dead.
 * @remarks A provider's daily quota must not kill jobs.
 */
export const refusedMsMax = 24 * 3_600_000;

/** No delay is longer than about thirty years, so that every time fits into a key. */
export const delayMsMax = 1e12;

/** A dead job keeps this many characters of its error. */
export const errorLengthMax = 4_000;

/** The jobs that one transaction takes. Each may use four of its 1,024 keys. */
export const batchJobsMax = 256;
