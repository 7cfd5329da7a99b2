const kib = 1024;
const mib = 1024 * kib;

/** A command is answered within 3 s, because go-redis and redis-py send it again after 5 s. The rest is for the way back. */
export const answerWithinMs = 2_800;

/** An operation that began with less time than this would often end with an unknown outcome, so its command is refused instead. */
export const operationMsMin = 500;

/** After so long, work on one key or one connection lets the others have their turn. */
export const sliceMs = 10;

/** How often overdue commands and the gateway's memory are looked at. */
export const sweepIntervalMs = 100;

/** The words of one command, with its name. Caches clear themselves by one DEL of all their keys. */
export const wordsMax = 131_072;

/** The memory that a word takes beside its bytes, and that a key takes while its operation is in flight. */
export const wordOverheadBytes = 128;
export const keyOverheadBytes = kib;

/** Of one command, and of all commands in a transaction. It lies above the largest value, so that a value too large gets an ordinary error. */
export const commandBytesMax = 16 * mib;

/** Of an inline command, as in Redis. */
export const lineBytesMax = 64 * kib;

/** Of a transaction, and of the keys that one connection watches. */
export const queuedCommandsMax = 65_536;

/** While so many keys of a connection's commands are in flight, or so many bytes, the gateway reads no more from it. */
export const pipelinedKeysMax = 1_024;
export const pipelinedBytesMax = 16 * mib;

/** A command with more than `pipelinedKeysMax` keys works on this many at a time, so that none of them waits long at a busy node. */
export const largeCommandWindow = 256;

/** The gateway also reads no more while it holds so many replies that the client has not read. It is large because some clients send a whole pipeline before they read. */
export const unreadBytesMax = 64 * mib;

/** Of commands and replies in all connections together. Above it the connections that hold most are closed. */
export const heldBytesMax = 512 * mib;

/** The memory is checked at once when connections have grown by this much, because a burst could exhaust it before the next sweep. */
export const uncheckedBytesMax = 16 * mib;

/**
 * The size of a command or a transaction while the cluster has not accepted the connection's credentials. With the buffers for its input
 * and its replies, such a connection holds less than 256 KiB.
 */
export const unauthenticatedBytesMax = 32 * kib;

/** The replies that a socket is given at a time. A TLS socket copies all that it is given. */
export const socketBytesMax = 256 * kib;

/** The default of `--max-connections`, as in Redis. */
export const connectionsMaxDefault = 10_000;

/** A client gets so long for its TLS handshake. */
export const handshakeMs = 10_000;

/** A connection that is being closed is cut off when its client has read nothing for so long, whatever it still sends. */
export const lingerMs = 2_000;

/** Each token has a client of its own, with connections to the nodes. One that nobody uses is kept for so long. */
export const tokensMax = 256;
export const idleTokenMs = 60_000;

/** The new passwords that are being checked at one time, each with connections of its own to the nodes. More at once would slow all of them down. */
export const loginsAtOnceMax = 32;

/** The gateway asks the cluster this often whether it answers, and whether it still accepts each token. It waits so long for the answer. */
export const checkIntervalMs = 1_000;
export const checkTimeoutMs = 2_000;

/** PING fails when no node has answered for so long. One failed check is not enough, since a node may have died under it. */
export const outageMs = 5_000;

/** Of one script, and of the cache. The script used longest ago goes first; clients send it again after NOSCRIPT. */
export const scriptBytesMax = mib;
export const cachedScriptsMax = 4_096;
export const cachedScriptBytesMax = 32 * mib;

/** Scripts and patterns block the event loop. When a turn of it has taken so long, or scripts have returned so much, further ones must wait. */
export const scriptsPerTurnMs = 1_000;
export const scriptRepliesPerTurnBytes = 64 * mib;

/** SCAN cursors that have not been used yet. As many used ones are kept besides, for a client that repeats a call. */
export const cursorsMax = 16_384;

/** The keys that one SCAN returns, whatever its COUNT. */
export const scannedKeysMax = 10_000;

/** Of a MATCH pattern, and of a connection's name. */
export const patternBytesMax = 4 * kib;
export const nameBytesMax = kib;

/** The store's bound on a time to live: 278 years. A later expiry is cut to it. */
export const expiryMsMax = 2 ** 43;
