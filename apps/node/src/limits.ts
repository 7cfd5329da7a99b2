/** Every limit of this package, with its reason. */

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** A request of a client: the largest value (1 MiB) and key (1 KiB) fit twice over. */
export const publicRequestBytesMax = 2 * mebibyte;

/** Bytes of clients' requests that a node has not answered; above it they are refused as `overloaded`. */
export const inFlightBytesMax = 64 * mebibyte;

/** Keys and values in flight on one connection; above it requests are refused as `overloaded`, so that others find room. */
export const clientBytesMax = 24 * mebibyte;

/** What a request counts against `inFlightBytesMax` beside its key and value: about what it takes while it is under way. */
export const requestOverheadBytes = 1_024;

/** Turns of the event loop that take longer on average make a node refuse clients: it answers nobody in time any more. */
export const loopDelayMsMax = 500;

/** What a client is told to wait that was refused for that. */
export const overloadedRetryMs = 100;

/** Results in one message of a session, and one more: a client reads 16 MiB at a time, and small ones sooner. */
export const sessionMessageBytesMax = mebibyte;

/** Memory for the messages of sessions that is kept for the next, a quarter of a MiB each: thousands of sessions share it. */
export const sessionBuildersIdleMax = 8;

/** Operations of one session under way; above it the node reads no further, and the client's messages wait. */
export const sessionOperationsMax = 16_384;

/** Operations of all clients that a node begins or refuses in one turn of the event loop. Beyond it connections take turns. */
export const operationsPerTurnMax = 2_048;

/** A message of a session with more operations and cancellations is taken as several. `@kv/client` sends no more in one. */
export const sessionPartOperationsMax = 1_024;

/** Bytes of answers that the caller of a stream has not taken; above it the node reads nothing more of it. */
export const sessionUnsentBytesMax = 16 * mebibyte;

/** Partitions whose digests travel in one message: some 160 bytes each. */
export const digestsPerMessageMax = 1_024;

/** Operations in one message to a member: what it takes in before it turns to anything else. */
export const operationsPerMessageMax = 1_024;

/** Bytes of the records in one reply to writes; of what is beyond it, what was replaced is unknown. */
export const recordBytesReturnedMax = 64 * mebibyte;

/** Records in one message to a peer, unless one record alone is larger. */
export const recordBytesPerMessageMax = 2 * mebibyte;

/** What a node accepts from a peer or a client in one message. */
export const requestBytesMax = 8 * mebibyte;

/** What a node accepts as a peer's reply: `recordsReturnedMax` records of the largest size. */
export const replyBytesMax = 72 * mebibyte;

/** Messages of one kind in flight to one member; later operations gather for the next message meanwhile. */
export const batchesInFlightMax = 8;

/** Bytes of requests to one member, waiting or in flight; above it operations are refused as `overloaded`. */
export const memberBytesMax = 32 * mebibyte;

/** What an operation counts against `memberBytesMax` beside its record or key. */
export const operationOverheadBytes = 128;

/** Connections of clients to the gRPC port; above it their calls are refused as `overloaded`. Members are not counted. */
export const connectionsMaxDefault = 10_000;

/** A connection that has not finished its handshake by then is closed. */
export const handshakeTimeoutMsDefault = 10_000;

/** A connection without a call is closed after this. A session is a call. */
export const idleTimeoutMsDefault = 300_000;

/** Requests under way on one connection, half of what a node takes; above it they are refused as `overloaded`. */
export const clientRequestsMaxDefault = 32_768;

/** Streams, unfinished requests and unread answers of all clients; above it strangers are dropped, then whoever holds most. */
export const connectionBytesMax = 256 * mebibyte;

/** Answers that wait to leave for a session; above it reads of large values are refused as `overloaded`. */
export const answerBytesMax = 128 * mebibyte;

/** A request for health, which strangers may send: the name of a service. */
export const healthRequestBytesMax = 4 * kibibyte;

/** Connections to the HTTP port: scrapers, probes and a few browsers. */
export const httpConnectionsMax = 512;

/** Unanswered requests on one of them; with more it is closed. Browsers and scrapers send one at a time. */
export const httpPipelinedMax = 4;

/** An HTTP request must have arrived, and its answer have left, by then. A streamed answer has as long for each line. */
export const httpRequestMs = 30_000;

/** The console shows no more of a value. */
export const consoleValueBytesMax = 64 * kibibyte;

/** Keys on one page of the console's list. */
export const consolePageKeysMax = 20;

/** That list shows no more of a value. */
export const consolePreviewBytesMax = 120;

/** Lists that a node keeps live for consoles. Each holds a connection to the HTTP port. A further list is shown, but is not live. */
export const consoleLiveListsMax = 64;

/** A member that has not told its status by then counts as down, for the console and for `/safe-to-restart`. */
export const surveyTimeoutMs = 1_500;

/** Between two looks at the files of certificates, users and the cluster secret. */
export const reloadIntervalMs = 1_000;

/** Of each of these files: it is read within the event loop's time. */
export const watchedFileBytesMax = mebibyte;

/** Characters of a cluster secret: nothing slows down whoever guesses. */
export const clusterSecretLengthMin = 32;

/** Lines a second about slow operations, and about refused callers: one stall makes thousands slow. The rest is counted. */
export const slowLinesPerSecondMax = 100;
export const refusalLinesPerSecondMax = 2;

/** Streams that one connection may have open; a client beyond it waits in its own process. Fewer than may be reset at once. */
export const concurrentStreamsMax = 512;

/** Calls of one connection that were cancelled, or may be, before its client is told to take another: nghttp2 ends it at 1,000. */
export const resetsPerConnectionMax = 900;

/** Bytes of one page of a partition, whatever a peer asks for, unless a single record is larger. */
export const scanPageBytesMax = 4 * mebibyte;

/** A call to a peer is given up this long after its deadline, so that a late reply can still arrive. */
export const peerGraceMs = 100;

/** A call to a peer whose operations have no deadline is given up after this. */
export const unboundedCallMs = 60_000;

/** A connection that has not been established within this time counts as unreachable; it is tried on meanwhile. */
export const connectTimeoutMs = 1_000;

/** Between two tries to fetch the list of peers, and in all. */
export const joinRetryMs = 250;
export const joinTimeoutMs = 30_000;

/** An attempt to connect is given up after this; nobody waits for it that long. */
export const connectAttemptMs = 5_000;

/** How long a change waits for members that answer and are still storing the newest view, and how often it asks them. */
export const adoptionMsMax = 1_000;
export const adoptionLookMs = 50;

/** Pauses between tries to store a view that the disk refused double from the first to the last: each try reopens the old epoch. */
export const viewRetryMsFirst = 100;
export const viewRetryMsMax = 2_000;

/** Pauses between attempts to connect to a peer, or to open a stream that it ended, double from the first to the last. */
export const reconnectMsFirst = 100;
export const reconnectMsMax = 500;

/** A peer that was sent something is asked for a sign of life after so long, and must answer within so long: else its connection is given up. */
export const keepAliveMs = 5_000;
export const keepAliveTimeoutMs = 3_000;

/** The same for clients, which may be many. */
export const clientKeepAliveMs = 30_000;
export const clientKeepAliveTimeoutMs = 10_000;

/** Bytes on their way to this node, for each stream and in all: a busy session, or a page of a scan, goes on without a pause. */
export const linkWindowBytes = 4 * mebibyte;

/** Bytes of requests on one stream, waiting or not answered; above it calls are refused as `overloaded`. Request queues refuse sooner. */
export const linkBytesMax = 48 * mebibyte;

/** Bytes handed over that the network has not taken; above it calls wait, and can still be taken back unsent. */
export const linkUnsentBytesMax = 256 * kibibyte;

/** Calls of one stream under way at the node that answers; above it the node reads no further. */
export const linkCallsMax = 256;

/** A member that waits for its clock looks at it again after this, so that a clock that was put right is noticed. */
export const lookAgainMsMax = 60_000;

/** How long a node that could serve waits for peers that answer and do not reach it yet: two probes and a redial. */
export const reachedByPeersMs = 3_000;

/** Probes that may fail in a row before a member counts as down. */
export const probeFailuresMax = 2;

/** While clients report late operations, a node probes the members that share data with it at most this often. */
export const urgentProbeIntervalMs = 100;

/** A node tests its disk at most this often. It is a little less than the interval of its peers' probes, which trigger the test. */
export const diskProbeIntervalMs = 900;

/** A disk hangs if one write and its sync take longer than this. An update in flight then still ends within two seconds. */
export const diskHangsMs = 750;

/** Voters that every member probes in every interval: as many as a cluster has once its members have changed. */
export const watchedVotersMax = 5;

/** A member that is not watched is probed at least once in this time: what its clock read counts for a minute (rule 17). */
export const probeRotationMs = 45_000;

/** How long what a member remembers of the others' logs may lag behind on disk. */
export const memberMemoryIntervalMs = 5_000;

/** Bytes a second of rebuilding and anti-entropy: some seconds a gigabyte, and clients keep most of the network. */
export const backgroundBytesPerSecondMax = 64 * mebibyte;

/** Pages of rebuilding and anti-entropy under way. */
export const backgroundPagesMax = 2;

/** A question of the background to a peer is given up after this. */
export const backgroundTimeoutMs = 5_000;

/** Copies that differ are looked at again after this, or a quarter of the interval: a write may just be on its way. */
export const secondLookMsMax = 1_000;

/** Messages of background repairs in flight to one peer: what clients wait for has eight. */
export const backgroundBatchesMax = 1;

/** Copies of each key: every write is sent to all of them. */
export const replicationFactorMax = 9;

/** Share of the memory limit that remainders may take before purging goes on without an owner that is away. */
export const remainderShareMax = 0.1;

/** How long a stopping node lets running requests finish. */
export const drainMs = 5_000;

/** How long a stop may take in all before the process ends regardless. */
export const stopMs = 9_000;

/** Characters of the log that standard output has not taken; beyond it lines are lost, and counted. */
export const logCharactersWaitingMax = mebibyte;
