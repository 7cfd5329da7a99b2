/** The timers and sizes of connections and their streams. */

/** A stream that broke before it answered anything is not opened again within this time. */
export const sessionBackoffMs = 100;

/**
 * The flow-control window for a node's results. It is larger than what a node sends for one queue before the
 * client reads it.
 */
export const sessionWindowBytes = 4 * 1024 * 1024;

/**
 * Operations wait `connectSoftTimeoutMs` for a connection. The attempt goes on for `connectAttemptMs`, since
 * the node may only be busy.
 */
export const connectSoftTimeoutMs = 1_000;
export const connectAttemptMs = 5_000;
/**
 * The oldest attempt waits this long beside the later ones. A node that accepts 20 connections a second
 * empties a full accept queue sooner.
 */
export const oldestConnectAttemptMs = 240_000;

/** A node that vanished without closing its connections is noticed after 15 seconds of silence. */
export const keepAliveMs = 10_000;
export const keepAliveTimeoutMs = 5_000;

/**
 * A process that has not run for this long replaces its connections, because a NAT may have forgotten them.
 * A shorter stall keeps them, since a process that is merely busy would gain nothing by connecting again.
 */
export const frozenMsMin = 5_000;

/** An open connection reads the clocks this often, to tell an idle process from a frozen one. */
export const freezeCheckMs = 1_000;

/**
 * The largest message that the client accepts. A page of a scan holds many values, and a cluster description
 * many partitions.
 */
export const messageBytesReceivedMax = 16 * 1024 * 1024;

/** The longest timeout that a call tells its node, which is over eleven days. */
export const toldTimeoutMsMax = 999_999_999;
