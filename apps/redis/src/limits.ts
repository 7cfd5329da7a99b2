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

/** Of a command with its name. A DEL of so many keys still ends within its time. */
export const wordsMax = 16_384;

/** Of one command, and of all commands in a transaction. It lies above the largest value, so that a value too large gets an ordinary error. */
export const commandBytesMax = 16 * mib;

/** Of an inline command, as in Redis. */
export const lineBytesMax = 64 * kib;

/** Of a transaction, and of the keys that one connection watches. */
export const queuedCommandsMax = 16_384;

/** While so many keys of a connection's commands are in flight, or so many bytes, the gateway reads no more from it. */
export const pipelinedKeysMax = 1_024;
export const pipelinedBytesMax = 16 * mib;

/** Likewise for replies that the client has not read. It is large because some clients send a whole pipeline before they read. */
export const unreadBytesMax = 64 * mib;

/** Of commands and replies in all connections together. Above it the connections that hold most are closed. */
export const heldBytesMax = 512 * mib;

/** The default of `--max-connections`, as in Redis. */
export const connectionsMaxDefault = 10_000;

/** A client gets so long for its TLS handshake. */
export const handshakeMs = 10_000;

/** A connection that is being closed is cut off when its client has neither read nor hung up for so long. */
export const lingerMs = 2_000;

/** Each token has a client of its own, with connections to the nodes. One that nobody uses is kept for so long. */
export const tokensMax = 256;
export const idleTokenMs = 60_000;

/** Of one script, and of the cache. The script used longest ago goes first; clients send it again after NOSCRIPT. */
export const scriptBytesMax = mib;
export const cachedScriptsMax = 4_096;
export const cachedScriptBytesMax = 32 * mib;

/** Scripts block the event loop. When they have run for so long in one turn of it, further ones are refused until the next. */
export const scriptsPerTurnMs = 1_000;

/** SCAN cursors that have not been used yet. As many used ones are kept besides, for a client that repeats a call. */
export const cursorsMax = 16_384;

/** The keys that one SCAN returns, whatever its COUNT. */
export const scannedKeysMax = 10_000;

/** Of a MATCH pattern, and of a connection's name. */
export const patternBytesMax = 4 * kib;
export const nameBytesMax = kib;

/** The store's bound on a time to live: 278 years. */
export const expiryMsMax = 2 ** 43;
