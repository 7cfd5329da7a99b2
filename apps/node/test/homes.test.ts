import { afterEach, expect, it } from '@jest/globals';
import { memberOf } from '@kv/hlc';
import { hashKey, partitionOfHash } from '@kv/storage';

import { type InMemoryCluster, startInMemoryCluster } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const fast = { rebuildPauseMs: 50, probeIntervalMs: 50 };
const keys = Array.from({ length: 24 }, (_, index) => Buffer.from(`key${index}`));

let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

/** Increments every key through this node, and returns the members whose queues have issued the versions. */
function queuesThrough(id: string): Promise<number[]> {
  const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
  return Promise.all(
    keys.map(async (key) => {
      const { after } = await cluster.node(id).coordinator.update({ key, update });
      return memberOf(after!.version.node);
    }),
  );
}

it.each([
  [3, 1],
  [4, 4],
])(
  'rule *Ballots*: %d nodes have %d homes, and each forwards to the owner that clients are told first',
  async (nodes, homes) => {
    cluster = await startInMemoryCluster(nodes, fast);
    await sleep(1_000);
    const { partitions } = await cluster.describe('b');
    const told = keys.map((key) => partitions[partitionOfHash(hashKey(key), partitions.length)]!.members[0]);
    expect(new Set(partitions.map(({ members }) => members.join())).size).toBe(homes);
    expect(new Set(told).size).toBe(homes);
    for (const { id } of cluster.nodes) expect(await queuesThrough(id)).toEqual(told);
  },
);

it('rule *Compatibility*: a node with a new disk chooses the same queues as its peers while the home is down', async () => {
  const options = { ...fast, replicationFactor: 5 };
  cluster = await startInMemoryCluster(5, options);
  await sleep(1_000);
  for (const id of ['a', 'e']) await cluster.node(id).stop();
  cluster.putDisk('e');
  await (await cluster.start('e', options)).serving();
  await sleep(1_000);
  for (const id of ['c', 'e']) expect(await queuesThrough(id)).toEqual(keys.map(() => 2));
});
