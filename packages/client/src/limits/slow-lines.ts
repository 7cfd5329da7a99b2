/** The limits by which the client tells a slow line from a silent node (protocol rule *Slow lines*). */
import { timeoutMsDefault, timestampWindowMs, valueBytesMax } from '../limits.js';
import { contactTimeoutMs, lateOperationMs, lateUnderLoadMs, slowBytesPerMs } from './health.js';
import { congestedMs } from './load.js';
import { valueBytesPerWindow } from './retries.js';

/** Only a value above 1 MiB makes a node's message larger than this. */
export const ordinaryMessageBytesMax = 3 * 1024 * 1024;

/**
 * A large value may hold up its connection for this long after it was sent or received, which outlasts an
 * operation's default timeout.
 */
export const largeTransferMs = timeoutMsDefault + congestedMs;

/**
 * A get waits for an arriving message of up to this many times its own value. Behind a larger one it is
 * fetched again, which adds few bytes.
 */
export const awaitedMessageValues = 16;

/** A node copies a value before it sends the first byte. It gets a millisecond for this many bytes. */
export const copiedBytesPerMs = 64 * 1024;

/**
 * A value of this size may take longer to copy than the hedge's delay, and longer to send than the bound of a
 * write.
 */
export const heavyBytesMin = 256 * 1024;

/** Once a message has been arriving from a node for this long, new operations prefer other owners. */
export const heldUpMs = 5;

/**
 * A slow line may explain a delay once this many bytes are in flight to a node, or a single request has
 * `lateRequestBytesMin`.
 */
export const lineFillingBytesMin = 32 * 1024;
export const lateRequestBytesMin = 1024;

/** A line that carries 160 Mbit/s never lags, because a busy node or client may be as slow. */
export const fastLineBytesPerMs = 2 * slowBytesPerMs;

/** A node's own link is slow if another node's line carries this many times as much meanwhile. */
export const fasterLineFactor = 4;

/** A lagging line is compared with the others this often. */
export const trialIntervalMs = 50;

/** Checks overtake an upload. So if no node answers anything for this long, the cluster has paused. */
export const pauseMsMin = lateUnderLoadMs + 2 * lateOperationMs;

/** TCP needs about this many round trips to carry the first megabyte of a connection. */
export const slowStartRoundTrips = 8;

/**
 * A request may be on its way for as long as it would take at 256 kbit/s. Buffers and proxies hide how far an
 * upload has come.
 */
export const slowestLineBytesPerMs = 32;

/** A check that is unanswered for this long behind an upload is repeated on a connection of its own. */
export const sideCheckMs = 100;

/** That connection is closed once no check has begun on it for this long. */
export const sideKeptMs = 2 * contactTimeoutMs;

/**
 * A window that a slow line has narrowed doubles about once in this time while its answers are late, since a
 * slow disk may be the cause.
 */
export const narrowGrowthMs = 8_000;

/** An unused window stays narrow for this long, since the other nodes may have the turn meanwhile. */
export const narrowKeptMs = 30_000;

/**
 * While a window is narrow, a call such as `putMany` has at most this many operations in flight. The windows of the
 * other nodes have not met the line yet, and would overfill it.
 */
export const manyOnSlowLineMax = 128;

/** No slow line gets a wider bound than the largest value. */
export const transferWindowMsMax = (valueBytesMax / valueBytesPerWindow) * timestampWindowMs;
