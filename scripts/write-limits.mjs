/** Writes docs/LIMITS.md: the limits that a user can set or hit, with the values that `src/limits.ts` of their package has. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import ts from 'typescript';

import { root } from './run/workspace.mjs';

const introduction = `# Limits

These are the limits that you can set or hit. Where a limit has an option or a flag, the value is its default. \`npm run gen\` takes the values from
\`src/limits.ts\` of each package, where the internal limits and the reasons for the values stand too.
`;

const largestCluster = `## The largest cluster

The largest cluster that was shown has 96 simulated nodes. \`node benchmarks/members/grow.bench.mjs\` grew it from three, one join at a time, under load and
without faults. No checker objected, and each join took under two seconds of virtual time. The simulator runs clusters of 12 to 14 nodes under all
faults, and up to 12 real processes were measured.

No limit on the number of members is enforced. These bound a larger cluster:

- **Partitions.** Their number is fixed when the cluster is created. With 1,024 and three copies, each of 96 nodes holds 32, and nodes differ by
  one partition, or 3 %. For more nodes, create the cluster with at least ten times as many \`--partitions\` as nodes.
- **Changes.** Nodes join one at a time. Every change waits for all members, and sends each of them the owners of all partitions.
- **Probes.** Each voter is probed by every member once a second, and each answer lists the directories of all members. During a start or a change
  all members probe each other.
- **Connections.** Every member, and every client, keeps a connection to every member.
- **Founders.** All nodes of a \`--peers\` list vote until the members change for the first time. Found a large cluster with a few nodes, and
  let the others \`--join\`.
`;

const evictionRate = `## The rate of eviction

With \`--evict-prefix\`, keys take 70 % of the memory limit. The rest holds the tombstones of evicted keys, each of which counts about 95 bytes if its key has 20.
Once tombstones take a tenth of the limit, they are purged within 20 to 30 seconds. So the rate of new keys that a full cache can take grows in proportion to the
limit. Plan for at most 70 new keys a second for each MiB of a node's limit. [BENCHMARKS](BENCHMARKS.md#eviction) has the measurements.

- **Bursts.** Eviction reacts ten times a second. Puts that add 30 % of the limit before it has reacted are refused, which matters for small limits and large values.
- **Few cached keys among many others.** A node looks through at most 400,000 keys a second to find those that it may evict.
- **Purging that waits.** A partition is not purged while its owners change, or while one is away unless there are three copies. Its tombstones pile up meanwhile.

Beyond these bounds puts fail with \`memory-full\` until there is room again.
`;

/** By the folder of a package: the name of each limit, its description, and the option or flag that sets it, if any. */
const shown = {
  'packages/client': [
    ['keyBytesMax', 'The longest key. A key has at least one byte.'],
    [
      'valueBytesMax',
      'The largest value. A value is copied several times on its way, so keep larger data in an object store.',
    ],
    ['ttlMsMax', 'The longest time to live.'],
    ['commitBytesMax', 'The keys and values of one commit or transaction together.'],
    ['timeoutMsDefault', 'The time-out of an operation, including its retries.', '`timeoutMs`'],
    [
      'scanTimeoutMsDefault',
      'The time-out for each page of a scan or a range. It is longer because a node may have to sort its keys first.',
      '`timeoutMs`',
    ],
    [
      'operationsMaxDefault',
      'The operations that one client may have in flight. Further ones fail with `overloaded`.',
      '`operationsMax`',
    ],
    [
      'bytesMaxDefault',
      'The total size of those operations. Further ones fail with `overloaded`.',
      '`bytesMax`',
    ],
    ['heardMsMax', 'A node that has said nothing for this long is checked before it gets an operation.'],
    ['lockTtlMsDefault', 'How long a lock outlives a holder that has died.', '`ttlMs` of `lock`'],
    [
      'lockTtlMsMin',
      'The shortest time to live of a lock. A shorter one would leave no time to retry a failed extension.',
    ],
    [
      'leaseMarginMs',
      'A holder that cannot extend its lock gives it up this long before it expires, to allow for clock drift.',
    ],
    [
      'lockPollMsMax',
      'A client that waits for a lock polls at least this often while its watch of the lock is stale or refused.',
    ],
    [
      'markSilenceMsMax',
      'A watch that gets no `synced` for this long reports `stale`, and connects to another node.',
    ],
    [
      'mirrorBytesMaxDefault',
      'The keys and values that a mirror may hold. A mirror that stays beyond this ends with `memory-full`. While it catches up it may hold twice as much.',
      '`bytesMax` of `mirror`',
    ],
    [
      'mirrorTimeoutMsDefault',
      'How long `mirror()` waits for its first complete copy.',
      '`timeoutMs` of `mirror`',
    ],
  ],
  'packages/arguments': [
    [
      'commitKeysMax',
      'The different keys that one commit or transaction reads, checks and writes, in a cluster and in an embedded store.',
    ],
  ],
  'packages/storage': [
    ['keyBytesMaxDefault', 'The longest key of an embedded store.', '`keyBytesMax`'],
    [
      'valueBytesMaxDefault',
      'The largest value of an embedded store. A value is written and held in one piece.',
      '`valueBytesMax`',
    ],
    ['ttlMsMax', 'The longest time to live in an embedded store.'],
    ['atomicBatchBytesMax', 'The largest `batch` of an embedded store.'],
    [
      'updateTimeoutMsDefault',
      'How long the asynchronous function of an embedded `update` may run. Other updates of the key wait for it. It is also the time-out of an embedded `transaction`.',
      '`timeoutMs` of `update`',
    ],
    [
      'watchNotedBytesMax',
      'The changed keys that an embedded watch has yet to read. Beyond this it reports `stale`, and lists its keys again.',
    ],
    [
      'memoryShareDefault',
      'The share of the memory of the machine or container that records may take. Beyond it puts fail with `memory-full`.',
      '`memoryBytesMax`',
    ],
    [
      'memoryReserveShare',
      'A full node still takes records that another replica has stored. The reserve for them is this share of its memory limit.',
    ],
    ['memoryReserveBytesMin', 'The smallest size of that memory reserve.'],
    [
      'missedReserveShare',
      'Once a full node has missed puts worth this share of its memory reserve, the other replicas refuse puts too.',
    ],
    [
      'diskReserveBytesMax',
      'The most disk space that a node keeps back for deletes, repairs and small files, in case puts fill the disk.',
    ],
    [
      'durabilityIntervalMsDefault',
      'The time between two fsyncs at durability `interval`.',
      '`durabilityIntervalMs`',
    ],
    ['snapshotIntervalMsDefault', 'The time between two checkpoints.', '`snapshotIntervalMs`'],
  ],
  'apps/node': [
    ['publicRequestBytesMax', 'The largest request message of a client.'],
    [
      'inFlightBytesMax',
      'The total size of the client requests in flight at a node. Further ones fail with `overloaded`.',
    ],
    [
      'clientBytesMax',
      'The keys and values in flight on one connection. Further requests fail with `overloaded`, which leaves room for other clients.',
    ],
    [
      'operationsPerTurnMax',
      'The operations that a node begins or refuses in one turn of its event loop. If more are waiting, connections take turns.',
    ],
    [
      'clientRequestsMaxDefault',
      'The requests in flight on one connection. Further ones fail with `overloaded`.',
      '`--max-client-requests`',
    ],
    [
      'connectionsMaxDefault',
      'The client connections to the gRPC port. Calls on further ones fail with `overloaded`. Other nodes are not counted.',
      '`--max-connections`',
    ],
    [
      'handshakeTimeoutMsDefault',
      'A connection that has not finished its handshake within this time is closed.',
      '`--handshake-timeout-ms`',
    ],
    [
      'idleTimeoutMsDefault',
      'A connection without an open call is closed after this time. The `Session` stream of a client counts as a call.',
      '`--idle-timeout-ms`',
    ],
    [
      'connectionBytesMax',
      'The memory for the streams, unfinished requests and unread replies of all clients. Beyond it a node drops unauthenticated clients first, and then the client that holds most.',
    ],
    [
      'answerBytesMax',
      'The replies that wait to be sent on one `Session` stream. Beyond this, reads of large values fail with `overloaded`.',
    ],
    [
      'httpConnectionsMax',
      'The connections to the HTTP port, which serves metrics, health checks and the console.',
    ],
    [
      'consoleLiveListsMax',
      'The lists of keys that a node keeps live for consoles. A further list is shown, but does not update itself.',
    ],
    [
      'concurrentStreamsMax',
      'The HTTP/2 streams that one connection may have open. Further calls wait in the client.',
    ],
    [
      'resetsPerConnectionMax',
      'After this many calls that were cancelled, or still may be, a client is told to open a new connection. The HTTP/2 library would end the old one at 1,000. Finished calls count too, except those of `@kv/client`, and 33 a second are forgiven.',
    ],
    ['evictPrefixesMax', 'The most prefixes that `--evict-prefix` may name.'],
    ['drainMs', 'How long a stopping node lets requests in flight finish.'],
    ['settlingMs', 'How long it then waits for its commits to free their keys.'],
    ['stopMs', 'How long a stop may take in all. Then the process exits regardless.'],
  ],
  'packages/watch': [
    [
      'backlogBytesMax',
      'The changes that a client keeps for the busy reader of one watch, with the last state of each key. Beyond this it stops receiving until the reader has taken some.',
    ],
  ],
  'packages/replication': [
    ['pagesMax', 'The pages of scans and ranges that a node fetches at once. Further ones wait.'],
    ['clientPagesMax', 'The pages that a node fetches at once for one connection.'],
    [
      'readAheadBytesMax',
      'The records that all scans of a node may read ahead. Beyond this, scans fetch one page at a time.',
    ],
    [
      'ballotLeaseMs',
      'How long the updates and strong reads of a key wait if a node dies in the midst of updating it.',
    ],
    [
      'commitKeysInFlightMax',
      'The keys of all commits on several keys that a node coordinates at a time. A key that an earlier one of them writes too counts eight times. Further commits are refused with `overloaded`, and the client retries.',
    ],
    ['commitRetryMs', 'How long a client is told to wait after such a refusal.'],
    [
      'intentPatienceMs',
      'The age of a commit at which operations stop waiting for its keys. They then abort it if it is undecided, and otherwise apply its write themselves.',
    ],
    ['leftoversAtOnce', 'The records of abandoned transactions that a node cleans up at a time.'],
    [
      'watchesMax',
      'The watches that one node serves at a time. Further ones fail with `overloaded`. One user gets at most seven eighths of those that other users leave free.',
    ],
    [
      'notedBytesMax',
      'The changed keys that one watch has yet to read. Beyond this it reports `stale`, and lists its keys again.',
    ],
    [
      'allNotedBytesMax',
      'The changed keys that all watches of a node have yet to read. Beyond this the watch that is furthest behind lists its keys again.',
    ],
    [
      'unsentNoticeBytesMax',
      'The changed keys that a replica keeps for a watching node which has not fetched them. Beyond this the watches of that node list their keys again.',
    ],
    [
      'watchRestMs',
      'A node reads a key for its watches at most once in this time, so watches skip states of a key that changes faster.',
    ],
    [
      'sourceSilenceMsMax',
      'If a replica does not answer for this long, the watches that rely on it report `stale`.',
    ],
  ],
  'apps/redis': [
    [
      'answerWithinMs',
      'The time that a command has. Then it is answered with `TRYAGAIN` or `UNKNOWN`. A command with more than `pipelinedKeysMax` keys has it anew whenever a key succeeds, and so have FLUSHDB and FLUSHALL.',
    ],
    ['outageMs', 'When no node has answered for this long, `PING` fails.'],
    [
      'connectionsMaxDefault',
      'The connections of one gateway. Further clients get an error.',
      '`--max-connections`',
    ],
    ['wordsMax', 'The words of one command. More close the connection.'],
    [
      'commandBytesMax',
      'The size of one command, and of one transaction. A larger command closes the connection.',
    ],
    [
      'unauthenticatedBytesMax',
      'The size of a command or a transaction before AUTH, on a cluster with users. A larger one closes the connection.',
    ],
    ['wordOverheadBytes', 'What each word counts beside its length, in a transaction and before AUTH.'],
    ['lineBytesMax', 'The size of an inline command.'],
    ['queuedCommandsMax', 'The commands of one transaction, and the keys that one connection watches.'],
    [
      'pipelinedKeysMax',
      'The keys that the commands of one connection have in flight. The gateway reads on when some are answered.',
    ],
    ['pipelinedBytesMax', 'Likewise, the size of these commands and of their waiting replies.'],
    [
      'unreadBytesMax',
      'The replies that a client has not read yet. The gateway reads no further command until it does.',
    ],
    [
      'heldBytesMax',
      'The commands and replies of all connections together. Beyond this the connections that hold most are closed.',
    ],
    ['tokensMax', 'The different tokens that connections use at one time.'],
    ['loginsAtOnceMax', 'The new passwords that are checked at one time. Further ones wait.'],
    ['scriptBytesMax', 'The size of one Lua script.'],
    ['cachedScriptsMax', 'The scripts in the cache. The one used longest ago is forgotten.'],
    ['cachedScriptBytesMax', 'The size of all scripts in the cache.'],
    [
      'scriptsPerTurnMs',
      'When the gateway has worked on scripts, patterns or collections for this long without a pause, the next ones wait or get `TRYAGAIN`.',
    ],
    ['scriptRepliesPerTurnBytes', 'Likewise, the size of the replies of this work.'],
    ['cursorsMax', 'The unused SCAN cursors that a gateway remembers.'],
    ['scannedKeysMax', 'The keys that one SCAN returns, whatever its COUNT.'],
    ['listedKeysMax', 'The keys that KEYS returns. With more it gives an error.'],
    ['listedBytesMax', 'The size of the keys that KEYS returns.'],
    ['patternBytesMax', 'The size of a pattern of KEYS or MATCH.'],
    [
      'randomMembersMax',
      'The members that SRANDMEMBER, HRANDFIELD or ZRANDMEMBER picks with a negative count.',
    ],
    ['keyPrefixBytesMax', 'The size of `--key-prefix`.'],
    ['quickCountKeys', 'From this number of keys on, the count of DBSIZE and INFO is cached.'],
  ],
  'packages/hlc': [
    [
      'maxDriftMsDefault',
      'How far the clocks of the nodes may differ. A node whose clock is further off stops coordinating.',
    ],
    [
      'followedMsMax',
      'How far ahead of its wall clock a timestamp from a client can move the logical clock of a node.',
    ],
  ],
  'packages/ring': [
    [
      'partitionsDefault',
      'The number of partitions of a new cluster. It cannot be changed later.',
      '`--partitions`',
    ],
    ['partitionsMax', 'The largest number of partitions.'],
  ],
};

const byteUnits = { GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10, bytes: 1 };
const timeUnits = { h: 3_600_000, min: 60_000, s: 1_000, ms: 1 };
const yearMs = 365.25 * 24 * timeUnits.h;

const sections = await Promise.all(Object.keys(shown).map(sectionOf));
writeFileSync(
  join(root, 'docs', 'LIMITS.md'),
  [introduction, ...sections, evictionRate, largestCluster].join('\n'),
);

/** @param {keyof typeof shown} folder */
async function sectionOf(folder) {
  const { name } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  const limits = await limitsOf(folder);
  const rows = shown[folder].map(([limit, description, setBy = '']) => {
    if (typeof limits[limit] !== 'number')
      throw new Error(`${folder}/src/limits.ts exports no number ${limit}: mend the list in this script`);
    return `| \`${limit}\` | ${withUnit(limit, limits[limit])} | ${setBy} | ${description} |\n`;
  });
  return `## ${name}\n\n| limit | value | set by | meaning |\n| --- | --- | --- | --- |\n${rows.join('')}`;
}

/**
 * Runs the source, because the last build may be older. So a `limits.ts` must import nothing.
 *
 * @param {string} folder
 */
function limitsOf(folder) {
  const source = readFileSync(join(root, folder, 'src', 'limits.ts'), 'utf8');
  const script = ts.transpile(source, { module: ts.ModuleKind.ESNext });
  return import(`data:text/javascript,${encodeURIComponent(script)}`);
}

/**
 * The unit is a word of the limit's name. A name without one is a count.
 *
 * @param {string} name
 * @param {number} value
 */
function withUnit(name, value) {
  const words = name.split(/(?=[A-Z])/).map((word) => word.toLowerCase());
  if (words.includes('share')) return `${formatNumber(value * 100)} %`;
  if (words.includes('bytes')) return inLargestUnit(value, byteUnits);
  if (!words.includes('ms')) return formatNumber(value);
  return value >= 2 * yearMs ? `${Math.floor(value / yearMs)} years` : inLargestUnit(value, timeUnits);
}

/**
 * Takes the largest unit that needs no rounding.
 *
 * @param {number} value
 * @param {Record<string, number>} units largest first
 */
function inLargestUnit(value, units) {
  const [unit, size] = Object.entries(units).find(([, size]) => value % size === 0 || size === 1);
  return `${formatNumber(value / size)} ${unit}`;
}

/** @param {number} value */
function formatNumber(value) {
  return value.toLocaleString('en-US');
}
