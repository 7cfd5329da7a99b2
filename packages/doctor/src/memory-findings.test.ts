import { expect, it } from '@jest/globals';

import type { Cluster, Examined } from './finding.js';
import { overfilledAmong } from './memory-findings.js';
import { nodeFindings } from './node-findings.js';

/** Member n5 owns both partitions, and each other member owns one. */
const cluster: Cluster = {
  members: [1, 2, 3, 4, 5].map((number) => ({ id: `n${number}`, number, address: '', zone: '' })),
  replicationFactor: 3,
  partitions: [
    [1, 3, 5],
    [2, 4, 5],
  ],
};

/** Returns the findings while n5 is full and being rebuilt, and the others hold 700 of 1,000 bytes. */
function findingsWith(eviction: { pinnedBytes: number; isExhausted: boolean } | undefined) {
  const complete = { memoryBytes: 700, damagedPartitions: [], eviction };
  const rebuilding = {
    memoryBytes: 1_250,
    damagedPartitions: [1],
    eviction: eviction && { ...eviction, isExhausted: false },
  };
  return findingsOf({ n5: rebuilding, others: complete });
}

function findingsOf({ n5, others }: { n5: object; others: object }) {
  const nodes = cluster.members.map(({ id }) => ({
    status: { id, serving: true, memoryBytesMax: 1_000, ...(id === 'n5' ? n5 : others) },
  })) as unknown as Examined[];
  const overfilled = overfilledAmong(cluster, nodes);
  return nodes.flatMap((node) => [...nodeFindings(node, overfilled)]);
}

it.each([
  ['its keys that may not be evicted', { pinnedBytes: 690, isExhausted: true }, '1.3 KiB'],
  ['its keys', undefined, '1.4 KiB'],
])('names the node to enlarge if %s leave its rebuild no room', (keys, eviction, size) => {
  expect(findingsWith(eviction)).toEqual([
    {
      severity: 'problem',
      what: expect.stringContaining(
        `n5 has no room for its rebuild: ${keys} do not fit. They need about ${size}`,
      ),
      advice: expect.stringContaining('Restart n5 with a higher --memory-limit, or delete keys.'),
      remedies: [{ action: 'add-memory', id: 'n5' }, { action: 'add-node' }],
    },
  ]);
});

it('says that a rebuild ends by itself if eviction can make room for it', () => {
  expect(findingsWith({ pinnedBytes: 100, isExhausted: false })).toContainEqual(
    expect.objectContaining({ what: 'n5 is rebuilding 1 partitions', remedies: [{ action: 'wait' }] }),
  );
});

const pinning = (bytes: number) => ({
  memoryBytes: bytes,
  damagedPartitions: [],
  eviction: { pinnedBytes: bytes, isExhausted: true },
});

it('blames only the node whose rebuild has ended in its reserve', () => {
  expect(findingsOf({ n5: pinning(1_170), others: pinning(590) })).toEqual([
    expect.objectContaining({
      what: expect.stringMatching(/^n5 has no room: .* They need about 1.1 KiB/),
      advice: expect.stringContaining('Restart n5 with a higher --memory-limit, or delete keys.'),
    }),
  ]);
});

it('singles out no node if all are full', () => {
  expect(findingsOf({ n5: pinning(1_001), others: pinning(999) })).toContainEqual(
    expect.objectContaining({ what: 'keys that may not be evicted leave the cache of n1 no room' }),
  );
});
