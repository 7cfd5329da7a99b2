const kib = 1024;
const mib = 1024 * kib;

/** A command must be answered within 3 s, because go-redis and redis-py resend it after 5 s. The other 200 ms are for sending the reply. */
export const answerWithinMs = 2_800;

/** An operation that began with less time than this would often end with an unknown outcome, so its command is refused instead. */
export const operationMsMin = 500;

/** Work on one key or one connection yields to the others after this time. */
export const sliceMs = 10;

/** The gateway checks for overdue commands and excess memory at this interval. */
export const sweepIntervalMs = 100;

/** The most words in one command, including its name. It is high because caches clear themselves with one DEL of all their keys. */
export const wordsMax = 131_072;

/** The memory that is counted for each word, in addition to its bytes. */
export const wordOverheadBytes = 128;

/** The memory that is counted for each key while its operation is in flight. */
export const keyOverheadBytes = kib;

/**
 * The largest command, and the largest total of a transaction's commands. It exceeds the largest value, so that an oversized value gets an
 * ordinary error instead of closing the connection.
 */
export const commandBytesMax = 16 * mib;

/** The longest inline command, as in Redis. */
export const lineBytesMax = 64 * kib;

/** The most commands in a transaction, and the most keys that one connection may watch. */
export const queuedCommandsMax = 65_536;

/** The gateway stops reading from a connection while its commands in flight reach this many keys. */
export const pipelinedKeysMax = 1_024;

/** The gateway stops reading from a connection while its commands in flight hold this much memory. */
export const pipelinedBytesMax = 16 * mib;

/** A command with more than `pipelinedKeysMax` keys works on this many at a time, so that none of them waits long at a busy node. */
export const largeCommandWindow = 256;

/**
 * The gateway stops reading from a connection whose unread replies exceed this size. It is large because some clients send a whole pipeline
 * before they read.
 */
export const unreadBytesMax = 64 * mib;

/** The most memory for commands and replies in all connections together. Above it, the connections that hold the most are closed. */
export const heldBytesMax = 512 * mib;

/** The memory is checked at once when connections have grown by this much, because a burst could exhaust it before the next sweep. */
export const uncheckedBytesMax = 16 * mib;

/**
 * The largest command or transaction of an unauthenticated connection. Together with the buffers for its input and its replies, such a
 * connection holds less than 256 KiB.
 */
export const unauthenticatedBytesMax = 32 * kib;

/** The most bytes of replies that are written to a socket at a time, because a TLS socket copies all that it is given. */
export const socketBytesMax = 256 * kib;

/** The default of `--max-connections`, as in Redis. */
export const connectionsMaxDefault = 10_000;

/** A client must finish its TLS handshake within this time. */
export const handshakeMs = 10_000;

/** A closing connection is destroyed when its client has read nothing for this long, even if the client is still sending. */
export const lingerMs = 2_000;

/** The most tokens in use at once. Each token needs a client of its own, with connections to the nodes. */
export const tokensMax = 256;

/** The client of an unused token is kept for this long. */
export const idleTokenMs = 60_000;

/**
 * The most new passwords that are checked at once. Each check opens its own connections to the nodes, so more would slow all of them down.
 */
export const loginsAtOnceMax = 32;

/** The gateway checks at this interval whether the cluster answers, and whether it still accepts each token. */
export const checkIntervalMs = 1_000;

/** The gateway waits this long for the cluster's answer to a check. */
export const checkTimeoutMs = 2_000;

/** PING fails when no node has answered for this long. One failed check is not enough, since a single node may have died during it. */
export const outageMs = 5_000;

/** The largest source of one script. */
export const scriptBytesMax = mib;

/** The script cache evicts its least recently used scripts above this count. Clients resend a script after NOSCRIPT. */
export const cachedScriptsMax = 4_096;

/** The script cache evicts its least recently used scripts above this total size. */
export const cachedScriptBytesMax = 32 * mib;

/** Scripts, patterns and commands on large values block the event loop. Further ones must wait once they have kept a turn of the loop busy for this long. */
export const scriptsPerTurnMs = 1_000;

/** They must also wait once they have returned this much in one turn of the event loop. */
export const scriptRepliesPerTurnBytes = 64 * mib;

/** The most unused SCAN cursors that are kept. The same number of used ones is kept too, for clients that repeat a call. */
export const cursorsMax = 16_384;

/** The most keys that one SCAN returns, whatever its COUNT. */
export const scannedKeysMax = 10_000;

/** The most keys that KEYS returns. A cache deletes them with one DEL, so they must fit into `wordsMax`. */
export const listedKeysMax = 100_000;

/** The most bytes of keys that KEYS returns. */
export const listedBytesMax = 8 * mib;

/** The most members that a command picks at random if they may repeat. */
export const randomMembersMax = 100_000;

/** The number of databases that SELECT can choose, as in Redis. */
export const databaseCount = 16;

/** The longest `--key-prefix`. */
export const keyPrefixBytesMax = 256;

/** Fewer keys than this are counted at once. The count of more keys is cached. */
export const quickCountKeys = 1_000;

/** A quick count for INFO, which reads the values, gives up after this many bytes. */
export const quickCountBytes = mib;

/** A count of many keys is used for this many times its own duration, so that monitoring takes a small share of the cluster's time. */
export const countPauseFactor = 50;

/** The figures that INFO gets from the cluster are used for at least this long. */
export const figuresMsMin = 1_000;

/** INFO waits this long for new figures, and then answers with those that it has. */
export const figuresWaitMs = 500;

/** The longest pattern of KEYS or MATCH. */
export const patternBytesMax = 4 * kib;

/** The longest name that a client may give its connection. */
export const nameBytesMax = kib;

/** The longest time to live that the store accepts: 278 years. A later expiry is shortened to it. */
export const expiryMsMax = 2 ** 43;
