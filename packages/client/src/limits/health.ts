/** When the client checks a node, and passes over one that is silent, far or slow. */

/**
 * The nodes show a failed peer as down within this time, since two probes a second apart have timed out by
 * then.
 */
export const failureNoticedMs = 5_000;

/**
 * The pause before a silent member is tried again doubles with every failure, since its address may be
 * unreachable from here.
 */
export const memberRetryMsFirst = 250;
export const memberRetryMsMax = 30_000;

/** A client in use checks a node that seems far, after pauses that grow from the first to the maximum. */
export const remeasureMsFirst = 250;
export const remeasureMsMax = 30_000;
/** A node that says that it gets too many checks is not measured for this long. */
export const crowdedRestMs = 5_000;

/**
 * A near node is passed over once this many calls in a row took `slowByMs` longer than it used to need, and
 * than another node needs.
 */
export const slowCallsInARow = 3;
export const slowByMs = 50;

/**
 * A node beside the client is checked once it is silent, and an operation there is late, by `nearLateMs`. A
 * needless check is followed by a pause.
 */
export const nearLateMs = 10;
export const nearCheckPauseMs = 100;

/**
 * Such a node is passed over once its stalls exceed `stalledShareMax` of the time by `stalledMsMax`. Garbage
 * collection stays below that.
 */
export const stalledShareMax = 0.02;
export const stalledMsMax = 200;

/** It is passed over for a short time at first, and for a long time if it stalls again after that. */
export const slowKeptMsFirst = 4_000;
export const slowKeptMsMax = 30_000;

/**
 * Puts stay this much longer at a stalled node than gets. A retry may lose the previous value, and load alone
 * can delay a node almost so long.
 */
export const stalledWriteMs = 200;

/**
 * Even a slow machine serves this cost and these bytes in a millisecond. Delays that they explain are load,
 * and neither distance nor a stall.
 */
export const slowCostPerMs = 10;
export const slowBytesPerMs = 10_000;

/**
 * A client that begins this many operations within `memberRetryMsFirst` is busy, and its own event loop
 * delays its calls.
 */
export const busyClientOperations = 250;

/**
 * An endpoint has to answer one call within this time before it is used, because a machine that has vanished
 * sends no error.
 */
export const contactTimeoutMs = 1_000;

/**
 * After the first endpoint has answered, a new client waits this long for the others, to see that all belong
 * to one cluster. An endpoint that hangs delays the first operation by this much.
 */
export const otherEndpointsWaitMs = 250;

/**
 * While no node is known to answer, the preferred one is asked first, and the others after this. A node that
 * has let a health check time out before is not waited for longer either.
 */
export const searchStaggerMs = 100;

/** If no node answers, all are asked again after this, however many operations wait. */
export const searchPauseMs = 50;

/**
 * Once no node could be reached for this long, new operations fail at once. Earlier ones wait until their
 * deadline.
 */
export const outageMs = 1_000;

/**
 * Replaces `outageMs` for a client that reaches only one node of a larger cluster, since that node may just
 * be restarting.
 */
export const loneEndpointOutageMs = 4_000;

/**
 * A node that has said nothing for this long is checked before it gets an operation, since it may be frozen.
 */
export const heardMsMax = 2_000;

/**
 * If a check takes longer than this, operations go to other nodes until it is answered. A far node gets
 * longer.
 */
export const statusOverdueMs = 30;

/**
 * A node whose answer to a check takes this much longer than the round trip is behind with its reading. The
 * work limit keeps the usual delay under load well below this.
 */
export const lateCheckMs = 100;

/**
 * An operation that has waited this long has its node checked, and again after each further wait of this
 * length.
 */
export const lateOperationMs = 150;

/**
 * A late operation also makes this many nodes probe their peers, until it is `warningMsMax` old. Later calls
 * would only add to a load.
 */
export const warnedNodesMax = 6;
export const warningMsMax = 400;

/** A warned node is asked again after this time, by which its reachability checks have ended. */
export const warningIntervalMs = 100;

/**
 * Replaces `lateOperationMs` under overload, where the checks of many clients would take more of a node's
 * time than their operations. Up to this time an operation is also not late while it has taken less than
 * twice the recent latency.
 */
export const lateUnderLoadMs = 600;
