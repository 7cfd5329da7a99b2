/** Writes docs/LIMITS.md: the limits that a user can set or hit, with value and reason as `limits.ts` of their package has them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { root } from './run/workspace.mjs';

const introduction = `# Limits

What you can set or hit. \`npm run gen\` takes values and reasons from the \`limits.ts\` of each package, where the bounds of
everything else that is kept, queued or waited for stand too.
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

/** By package: names, and by which option or flag each is changed. */
const shown = {
  'packages/client': {
    keyBytesMax: '',
    valueBytesMax: '',
    ttlMsMax: '',
    timeoutMsDefault: '`timeoutMs`',
    scanTimeoutMsDefault: '`timeoutMs`',
    operationsMaxDefault: '`operationsMax`',
    bytesMaxDefault: '`bytesMax`',
    lockTtlMsDefault: '`ttlMs`',
    lockTtlMsMin: '',
    leaseMarginMs: '',
    lockPollMsMax: '',
    markSilenceMsMax: '',
    mirrorBytesMaxDefault: '`bytesMax` of `mirror`',
    mirrorTimeoutMsDefault: '`timeoutMs` of `mirror`',
  },
  'packages/storage': {
    keyBytesMaxDefault: '`keyBytesMax`',
    valueBytesMaxDefault: '`valueBytesMax`',
    ttlMsMax: '',
    atomicBatchBytesMax: '',
    updateTimeoutMsDefault: '`timeoutMs`',
    watchNotedBytesMax: '',
    memoryShareDefault: '`memoryBytesMax`',
    memoryReserveShare: '',
    memoryReserveBytesMin: '',
    missedReserveShare: '',
    diskReserveBytesMax: '',
    durabilityIntervalMsDefault: '`durabilityIntervalMs`',
    snapshotIntervalMsDefault: '`snapshotIntervalMs`',
  },
  'apps/node': {
    publicRequestBytesMax: '',
    inFlightBytesMax: '',
    clientBytesMax: '',
    operationsPerTurnMax: '',
    clientRequestsMaxDefault: '`--max-client-requests`',
    connectionsMaxDefault: '`--max-connections`',
    handshakeTimeoutMsDefault: '`--handshake-timeout-ms`',
    idleTimeoutMsDefault: '`--idle-timeout-ms`',
    connectionBytesMax: '',
    answerBytesMax: '',
    httpConnectionsMax: '',
    consoleLiveListsMax: '',
    concurrentStreamsMax: '',
    resetsPerConnectionMax: '',
    drainMs: '',
    stopMs: '',
  },
  'packages/replication': {
    pagesMax: '',
    clientPagesMax: '',
    readAheadBytesMax: '',
    ballotLeaseMs: '',
    watchesMax: '',
    notedBytesMax: '',
    allNotedBytesMax: '',
    unsentNoticeBytesMax: '',
    watchRestMs: '',
    sourceSilenceMsMax: '',
  },
  'packages/hlc': { maxDriftMsDefault: '', followedMsMax: '' },
  'packages/ring': { partitionsDefault: '`--partitions`', partitionsMax: '' },
};

const limitPattern = /(?:\/\*\*((?:(?!\*\/).)*)\*\/\s*)?^export const (\w+) =\s*([^;]+);/gms;

const sections = Object.entries(shown).map(([folder, names]) => {
  const { name } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  const limits = limitsOf(readFileSync(join(root, folder, 'src', 'limits.ts'), 'utf8'));
  const rows = Object.entries(names).map(([limit, changedBy]) => {
    if (!limits.has(limit))
      throw new Error(`${folder}/src/limits.ts has no ${limit}: mend the list in this script`);
    const { value, reason } = limits.get(limit);
    return `| \`${limit}\` | \`${value}\` | ${changedBy} | ${reason.replaceAll('|', '\\|')} |`;
  });
  return [`## ${name}`, '', '| limit | value | set by | why |', '| --- | --- | --- | --- |', ...rows].join(
    '\n',
  );
});

writeFileSync(join(root, 'docs', 'LIMITS.md'), `${[introduction, largestCluster, ...sections].join('\n')}\n`);

/** @param {string} source */
function limitsOf(source) {
  return new Map(
    [...source.matchAll(limitPattern)].map(([, comment, name, value]) => [
      name,
      { value: value.replace(/\s+/g, ' '), reason: (comment ?? '').replace(/\s*\n\s*\*/g, '').trim() },
    ]),
  );
}
