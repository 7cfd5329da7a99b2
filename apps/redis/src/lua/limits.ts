const mebibyte = 1024 * 1024;

/** The longest that a script may run, since it blocks every connection of the gateway. Time spent on other processes does not count. */
export const scriptMsMax = 250;

/** The most memory for the interpreter, including uncollected garbage and 4 MiB of stack. It has room for a few of the largest values. */
export const scriptMemoryBytesMax = 64 * mebibyte;

/**
 * The largest reply of a script, and the largest total of the arguments of one `redis.call`. The memory limit does not bound these copies,
 * because a table can refer to one string many times.
 */
export const scriptOutputBytesMax = 16 * mebibyte;

/** Each element of a reply or a command counts this much in addition to its bytes, because a million empty elements take memory too. */
export const scriptElementCostBytes = 64;

/**
 * A status, an error or a `#!lua` line is truncated to this size. Such a line is only for people to read, and the time limit could not
 * interrupt the sanitising of a huge one.
 */
export const scriptLineBytesMax = 64 * 1024;

/**
 * The deepest nesting of tables in a reply. It stops a table that contains itself long before the gateway's or a client's stack overflows.
 */
export const scriptReplyDepthMax = 100;

/** The deepest nesting of tables that `cjson` accepts, as in Redis. `cmsgpack` unpacks to the same depth. */
export const scriptJsonDepthMax = 1000;

/**
 * The interpreter checks the clock after this many loop iterations and calls. That takes well under a millisecond, and is rare enough to
 * cost nothing.
 */
export const scriptClockIntervalSteps = 20_000;
