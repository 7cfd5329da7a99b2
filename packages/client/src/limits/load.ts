/** How the client batches its operations, and how many it has in flight at a node (protocol rule *Window*). */
import { timestampWindowMs } from '../limits.js';

/**
 * The most operations in one message to a node. An operation's id has ten bits for its position in the
 * message.
 */
export const operationsPerBatchMax = 1_024;

/**
 * The most bytes in one message, unless a single operation is larger. Sizes are estimates, so it is far below
 * what any release accepts.
 */
export const batchBytesMax = 512 * 1024;

/** The bytes that an operation counts in addition to its key and value. */
export const operationOverheadBytes = 96;

/**
 * The most batches in flight to one node. Later operations wait, because more batches would be smaller and
 * cost more per operation.
 */
export const queueBatchesMax = 4;

/**
 * A batch that is not half answered after this time no longer holds back others. It waits for something slow,
 * and later operations need not.
 */
export const slowBatchMs = 20;

/**
 * Replaces `slowBatchMs` in a cluster with far nodes. A batch that takes longer is only travelling, so
 * waiting for it gains nothing.
 */
export const travellingBatchMs = 4;

/**
 * The initial size of a window, in the units of `costOf`, and its largest size, which is what a node serves
 * at once in a session.
 */
export const windowFirst = 256;
export const windowMax = 16_384;

/** A window is also full with this many bytes of requests and expected answers. */
export const windowBytesMax = 4 * 1024 * 1024;

/**
 * Congestion leaves a window this share of its size. It lasts for `congestedMs`, in which the window doubles
 * about once.
 */
export const windowCut = 3 / 4;
export const congestedMs = 2_000;

/** While refusals outweigh answers, each takes this share of its cost from the window. */
export const refusalCut = 1 / 2;

/**
 * Replaces `refusalCut` up to a window's first size. A node refuses so little only beside a crowd, and has to read all that the crowd
 * sends anew before it reaches the writes that it could finish.
 */
export const crowdedRefusalCut = 3 / 4;

/**
 * A node answers the first reads of transactions long after it has no room for their commits, so they widen a
 * window by only this share.
 */
export const firstReadGain = 1 / 8;

/**
 * `needsDrain` is true while unsent operations have this cost, or this many calls wait. They are enough to
 * keep a window full, and soon sent.
 */
export const heldCostMax = windowFirst / 4;

/**
 * Calls that wait for a key, a lock or the application's own code keep `needsDrain` true for at most this
 * long, times the share of `operationsMax` that the waiting calls have reached.
 */
export const waitPressureMsMax = 1_000;

/** The longest pause after a refusal for load, of the operation and of its window. */
export const refusedPauseMsMax = 500;

/**
 * A node has to read a request before it can refuse it. So a window counts the bytes of requests
 * `requestBytesWeight` times, and pauses a millisecond longer for each `refusedBytesPerMs` of a refused one.
 */
export const requestBytesWeight = 4;
export const refusedBytesPerMs = 100;

/**
 * Under load no operation is sent in the last `reserveShare` of its time, nor with less than
 * `reserveLatencies` times the recent latency.
 */
export const reserveShare = 1 / 4;
export const reserveLatencies = 3;

/** Without load and without a queue, the latency does not grow, so this many are enough. */
export const steadyReserveLatencies = 1.5;

/** The `retryAfterMs` of an operation that the client itself refuses as `overloaded`. */
export const overloadedRetryMs = 50;

/**
 * The operations that one `getMany`, `putMany` or `deleteMany` has in flight: the most, and the number while
 * the client needs to drain.
 */
export const manyUnderWayMax = 4_096;
export const manyUnderWayMin = 16;

/**
 * A new client does not know how large its answers are. So such a call begins with this many, and as many
 * more for each operation that has ended.
 */
export const manyUnderWayFirst = 64;

/**
 * The `…Many` methods pause while the client has this many bytes in flight, which is enough to keep the nodes
 * busy.
 */
export const manyBytesMax = 4 * 1024 * 1024;

/**
 * An answer is late if it takes this much longer than the fastest one. So the window shrinks before writes
 * miss their bounds.
 */
export const lateAnswerMs = timestampWindowMs / 2;

/** A window counts no operation as more than this many puts. */
export const groupPutsMax = windowFirst / 2;

/**
 * The puts of a group share the bounds of their timestamps, which a larger group would miss on a slow line.
 */
export const groupBytesMax = 64 * 1024;

/** In a key's queue of at most this many calls, a read ends a run of writes, so that it sees no later write. */
export const shortKeyQueueMax = 8;

/**
 * The queue of a key is sent one run at a time, while it has at most this many runs. A longer queue is sent at once, or a
 * hot key would get only one write in each round trip.
 */
export const runsInKeyQueueMax = 16;

/** A queue is also sent at once if its runs would take more than this share of the timeout. */
export const keyQueueTimeShareMax = 0.1;

/** The most calls in one wave. The versions of overwritten writes count down through the unused incarnations of a member. */
export const waveMax = 16_384;

/**
 * The most commits that increment one key at the same time. More would only wait at the nodes, where they miss the bounds of their
 * timestamps and have to be sent again.
 */
export const addingCommitsMax = 128;

/** The slots of the table of keys that have writes in flight, a power of two. More keys than that only make its chains longer. */
export const keyTableSlots = 1_024;
