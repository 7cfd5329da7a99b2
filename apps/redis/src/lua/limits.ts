const mebibyte = 1024 * 1024;

/** A script blocks every connection of the gateway while it runs. Time in which the machine runs other processes does not count. */
export const scriptTimeMaxMs = 250;

/** All memory of the interpreter, with garbage that is not yet collected and 4 MiB of stack. It holds dozens of the largest values. */
export const scriptMemoryMaxBytes = 64 * mebibyte;

/** A script's reply, and the arguments of one `redis.call`. A table can name one string many times, so the memory limit does not bound its copy. */
export const scriptOutputMaxBytes = 16 * mebibyte;

/** What each element of a reply or of a command counts beside its bytes, because a million empty elements take memory too. */
export const scriptElementCostBytes = 64;

/** A status, an error or a `#!lua` line is cut here. Such a line is for people to read, and no limit could stop its cleaning midway. */
export const scriptLineMaxBytes = 64 * 1024;

/** Tables within tables in a reply. A table that holds itself ends here, long before the stack of the gateway or of a client does. */
export const scriptReplyDepthMaxLevels = 100;

/** Tables within tables for `cjson`, as in Redis. */
export const scriptJsonDepthMaxLevels = 1000;

/** Loop rounds and calls inside the interpreter between two looks at the clock: well below a millisecond, and too rare to cost anything. */
export const scriptClockIntervalSteps = 20_000;
