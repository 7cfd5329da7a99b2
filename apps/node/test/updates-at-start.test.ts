import { afterEach, describe, expect, it } from '@jest/globals';

import type { Node } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster } from './in-memory-cluster.js';

const fast = { rebuildPauseMs: 50, probeIntervalMs: 50 };

let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

async function incrementOnceServing(node: Node): Promise<void> {
  await node.serving();
  const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
  const { after } = await node.coordinator.update({ key: Buffer.from(node.id), update });
  expect(after).toBeDefined();
}

describe('rule *Update requests*: a node takes updates as soon as it serves', () => {
  it('alone', async () => {
    cluster = createInMemoryCluster(1);
    await incrementOnceServing(await cluster.start('a', fast));
  });

  it('in a new cluster, and with an empty disk while another member is down', async () => {
    cluster = createInMemoryCluster(5);
    const options = { ...fast, replicationFactor: 5 };
    const nodes = await Promise.all(['a', 'b', 'c', 'd', 'e'].map((id) => cluster.start(id, options)));
    await Promise.all(nodes.map(incrementOnceServing));
    await Promise.all(['a', 'b'].map((id) => cluster.node(id).stop()));
    cluster.putDisk('a');
    await incrementOnceServing(await cluster.start('a', options));
  });
});
