/** Every bound of the client, with its reason. docs/LIMITS.md lists them. */

/** A key is 1 byte to 1 KiB: it travels with every operation and lies in every log record. */
export const keyBytesMax = 1024;

/** 1 MiB: a value is copied several times on its way; larger things belong into an object store. */
export const valueBytesMax = 1024 * 1024;

/** 2^43 ms, 278 years: expiry is an absolute time, and stays exact. */
export const ttlMsMax = 2 ** 43;

/** Of a whole operation, its retries included, where the caller names none. */
export const timeoutMsDefault = 5_000;

/**
 * Of each answer of a scan, where the caller names none. Longer, since nodes may have to put
 * all keys in order before they have anything to answer.
 */
export const scanTimeoutMsDefault = 60_000;

/** What timers can hold (2^31 − 1); beyond it they would fire at once. */
export const timeoutMsMax = 2_147_483_647;

/** Attempts that may fail with what is hardly better elsewhere. Other failures are retried until the deadline. */
export const fewAttempts = 3;

/** Retries of one client that are under way at once; later ones wait for their turn. */
export const retriesUnderWayMax = 512;

/**
 * With less time left than this (or than a tenth of the operation's own, if that is shorter) no further attempt is
 * started: it could hardly be answered, and would only turn a certain outcome into `unknown`.
 */
export const attemptMsMin = 20;

/** Operations in one message to a node: its place in a message is ten bits of an operation's id. */
export const operationsPerBatchMax = 1_024;

/** Operations in one message, unless one alone is larger: half of what a node accepts, so that estimates may be wrong. */
export const batchBytesMax = 512 * 1024;

/** What an operation counts beside its key and value. */
export const operationOverheadBytes = 96;

/** Batches under way to one node before later operations wait for the next. More would be smaller, and cost more each. */
export const queueBatchesMax = 4;

/**
 * A batch that is not answered by half after this holds back no others any more: it waits for something slow, which
 * later operations need not.
 */
export const slowBatchMs = 20;

/** Operations under way to one node: so many at first, at most as many as a node serves of one session at once. */
export const queueRequestsFirst = 1_024;
export const queueRequestsMax = 16_384;

/** Bytes of operations under way to one node, unless one alone is larger. */
export const queueBytesMax = 4 * 1024 * 1024;

/** Bytes that may be under way to one node however late it answers. Fewer would spare it nothing, and a backlog would never drain. */
export const queueBytesLeast = 32 * 1024;

/** An answer after this is late: half of `timestampWindowMs`, so that fewer are under way before writes fail for it. */
export const lateAnswerMs = 200;

/** Operations of one client that are not settled, and their bytes; above it they are refused as `overloaded`. */
export const operationsMaxDefault = 65_536;
export const bytesMaxDefault = 128 * 1024 * 1024;

/** Of `busyPollMs`: what takes longer is not worth a processor. */
export const busyPollMsMax = 100;

/** What an operation that a full client refuses is told to wait. */
export const overloadedRetryMs = 50;

/** Deadlines are looked for no more often than this, and more seldom with more operations than this for each millisecond. */
export const sweepMsMin = 5;
export const sweptPerMs = 1_000;

/** Operations that one `getMany`, `putMany` or `deleteMany` has under way; the rest of its keys wait their turn. */
export const manyUnderWayMax = 4_096;

/** They begin no more while the client has so many bytes under way: enough to keep nodes busy. */
export const manyBytesMax = 4 * 1024 * 1024;

/** An operation of many that takes longer than this halves what they have under way; one that takes half of it doubles it. */
export const manySlowMs = 300;

/** Of the two above: what they begin with, and the least that is left of them. */
export const manyShareFirst = 1 / 64;
export const manyShareMin = 1 / 256;

/**
 * What a member is given before the next one is preferred, and what it may have beyond its fair share. About so many
 * operations cost as much as the message that carries them.
 */
export const preferredOperations = 32;

/** What it is given while less than that is under way: few operations find it warm, and work spreads all the same. */
export const quietPreferredOperations = 128;

/** Operations to one member before another one is given some: in larger messages each would hardly cost less. */
export const groupOperations = 128;

/** A key with so many writes under way is hot. With fewer, a second timestamp now and then costs less than messages. */
export const hotKeyWrites = 3;

/** By so many slots hot keys are told apart; a power of two, and as many as operations under way to one node. */
export const hotKeySlots = 16_384;

/** With more than this share of so many operations on hot keys, what meets costs more than the messages that turns save. */
export const hotShareMax = 1 / 16;
export const hotSampleOperations = 1_024;

/**
 * While no more operations than this are under way two owners are asked, instead of one that asks the others. With many the nodes'
 * messages to each other cost less than the client's second one.
 */
export const twoOwnersOperationsMax = 16;

/** Likewise of no more bytes each, as the client sends them twice. */
export const twoOwnersBytesMax = 16 * 1024;

/** A node coordinates what two owners have not both answered by then. */
export const twoOwnersTimeoutMs = 50;

/** An idle client keeps a timer that is due within this time, as that of two owners is. It may delay the process's exit so long. */
export const idleTimerMsMax = twoOwnersTimeoutMs;

/** If two owners disagree more often than this in so many operations, or one is silent, nodes coordinate everything for a while. */
export const breakerSample = 64;
export const breakerFailuresMax = 8;
export const breakerRestMs = 1_000;

/** Versions that nodes reserved, and how long each is kept: the older one is, the likelier somebody has written above it. */
export const reservedVersionsMax = 32;
export const reservedKeptMs = 1_000;

/** A put that expires goes to two owners only if the client's clock, which then sets the expiry, is this close to the servers' time. */
export const expiryClockMsMax = 20;

/** The ring is fetched no more often than this, whatever fails meanwhile. */
export const ringRefreshMs = 1_000;

/** A member that does not answer is tried again after this, doubled with every failure: its address may mean nothing here. */
export const memberRetryMsFirst = 250;
export const memberRetryMsMax = 30_000;

/** A read is hedged once it takes longer than all but this share of reads did; of all so many may be, and so many in a row. */
export const hedgeShareMax = 0.05;
export const hedgeBurstMax = 16;

/** Never sooner than this, as timers are no finer, and not before so many were answered. */
export const hedgeDelayMsMin = 2;
export const hedgeSamplesMin = 64;

/** A stream that broke before it answered anything is not opened again within this time. */
export const sessionBackoffMs = 100;

/** Bytes of a node's results on their way: more than it sends of one queue's operations before they are read. */
export const sessionWindowBytes = 4 * 1024 * 1024;

/** Nobody waits longer for a session's connection. An attempt to make it goes on that long: a node may only be busy. */
export const connectSoftTimeoutMs = 1_000;
export const connectAttemptMs = 5_000;

/** A node that vanished without closing its connections is noticed after 15 seconds of silence. */
export const keepAliveMs = 10_000;
export const keepAliveTimeoutMs = 5_000;

/** Before an endpoint is used, one call has to be answered within this time: a machine that vanished answers nothing. */
export const contactTimeoutMs = 1_000;

/**
 * After the first endpoint has answered, a new client waits this long for the others, to see that all belong to one cluster. An
 * endpoint that hangs delays the first operation by this much.
 */
export const otherEndpointsWaitMs = 250;

/**
 * While no node is known to answer, the preferred one is asked first, and the others after this. A node that has let a health check
 * time out before is not waited for longer either.
 */
export const searchStaggerMs = 100;

/** If no node answers, all are asked again after this, however many operations wait. */
export const searchPauseMs = 50;

/** Once no node could be reached for this long, new operations fail at once. Earlier ones wait until their deadline. */
export const outageMs = 1_000;

/** The same for a client that reaches a cluster of several nodes through one address only: that one node may just be restarting. */
export const loneEndpointOutageMs = 4_000;

/** A node that has said nothing for this long must answer a status check before it gets an operation, since it may be frozen. */
export const heardMsMax = 2_000;

/** If a status check takes longer than this, operations go to other nodes until it is answered. */
export const statusOverdueMs = 30;

/** An operation that has waited this long has its node checked, and again after each further wait of this length. */
export const lateOperationMs = 150;

/** Pauses between attempts begin here, double, and vary between half and all of it, so that clients do not return in step. */
export const backoffMsFirst = 25;
export const backoffMsMax = 1_000;

/**
 * How far ahead of the estimated server time the version of a write may lie. Narrower than the clocks' drift bound (500 ms), so
 * that a retry, which has to lie above it, is still within the bound (protocol rule 11). A link whose round trip
 * takes longer than this cannot be written over.
 */
export const timestampWindowMs = 400;

/** The lower bound of an update follows the fastest clock that a node has told within this time. */
export const fastestClockKeptMs = 10_000;

/** The lower bound of an update takes at most this share of the time between the server time and the upper bound. */
export const fastestClockShareMax = 5 / 8;

/**
 * Once server time is this far past an upper bound, every node's clock has passed it, and it can be forgotten: two nodes' clocks
 * are at most twice the drift bound (500 ms) apart. Versions that were reserved before are compared with what was forgotten.
 */
export const boundKeptMs = 2_000;

/** Keys that `clear` gathers before it deletes them. */
export const clearedAtOnce = 4_096;

/** Of a scan, per answer. */
export const scanLimitMax = 0xffff_ffff;

/** A scan's answer holds many values, a cluster description many partitions. */
export const messageBytesReceivedMax = 16 * 1024 * 1024;

/** A client in use asks for the ring again after so many milliseconds: nothing fails when members were added. */
export const ringAgeMsMax = 2_000;

/** It looks at the ring's age once in so many operations. */
export const ringLookOperations = 256;

/** `update` sends no write in this last share of its time: one that is cut off by the deadline would end `unknown`. */
export const updateReserveShare = 0.1;

/** How long a lock outlives a holder that has died, where the caller names no time. */
export const lockTtlMsDefault = 10_000;

/** A holder counts its lease shorter than the lock's time to live by this: twice the clocks' drift bound (protocol rule 34). */
export const leaseMarginMs = 1_000;

/** A holder compares its lease with the wall clock this often, so it notices within a second that the lease ended during a suspend. */
export const leaseCheckMs = 500;

/** A shorter time to live would leave a lease that ends before a failed extension can be repeated. */
export const lockTtlMsMin = 2 * leaseMarginMs;

/** A lock is extended so often in each lease, which leaves two thirds of the lease for retries. */
export const extensionsPerLease = 3;

/** After a failed extension the holder waits this share of the remaining lease, so it asks more often towards the end. */
export const extensionPauseShare = 1 / 16;

/** A watch wakes the waiter for a lock. While that watch is stale or refused, the waiter asks for the lock at least this often. */
export const lockPollMsMax = 500;

/** It also asks this often while its watch shows a holder, in case a new holder has a shorter lease than the last one that it met. */
export const lockWatchedPollMs = 5_000;

/** Requests in a row that may end `unknown` before acquiring or releasing a lock fails. */
export const lockRequestsMax = 5;

/** A request for a lock gets at least this time, even shortly before a deadline. With less it would probably end `unknown`. */
export const lockRequestMsMin = 250;

/** A watch that has waited so long for a mark is reported as stale, and calls another node. Marks come every second. */
export const markSilenceMsMax = 5_000;

/** The same for each page of its listing. The first page of a large store waits until the nodes have put their keys in order. */
export const listingSilenceMsMax = 15_000;

/** The pause before a watch calls again doubles up to this. */
export const watchBackoffMsMax = 3_000;

/** Watches on one connection; further ones get another. A node allows 512 streams, and operations need some of them. */
export const connectionWatchesMax = 256;

/** Keys and values that a mirror may hold, as they are stored. Beyond it the mirror ends with the code `memory-full`. */
export const mirrorBytesMaxDefault = 64 * 1024 * 1024;

/** Each entry of a mirror counts for so many bytes more, which is about what its objects take. */
export const mirrorEntryOverheadBytes = 384;

/** `mirror` rejects if its copy is not synced for the first time within this. */
export const mirrorTimeoutMsDefault = 30_000;
