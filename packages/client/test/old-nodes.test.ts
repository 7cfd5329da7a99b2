import { expect, it } from '@jest/globals';

import { KvClient } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';

function clientOfNodesWith(...versions: string[]) {
  const cluster = createFakeCluster();
  const endpoints = versions.map((_, index) => `node${index}:1`);
  for (const [index, endpoint] of endpoints.entries()) cluster.node(endpoint).version = versions[index]!;
  return { cluster, client: new KvClient(endpoints, { timeoutMs: 60_000 }, cluster.ports) };
}

it.each(['0.1.0', '0.9.0', '0.16.0'])(
  'a put to a node of %s fails without waiting, and names the upgrade step',
  async (version) => {
    const { cluster, client } = clientOfNodesWith(version);
    const beganAtMs = cluster.nowMs();

    await expect(cluster.settle(client.put('k', 'v'))).rejects.toMatchObject({
      code: 'unimplemented',
      reason: 'release-too-old',
      outcome: 'not-applied',
      message: expect.stringContaining(`runs release ${version}: upgrade all nodes to 0.17 first`),
    });
    expect(cluster.nowMs() - beganAtMs).toBeLessThan(1_000);
    expect(cluster.stored.size).toBe(0);
  },
);

it.each(['0.17.0', '0.80.0', '1.0.0', '10.1.0'])(
  'a node of %s is used, also beside one that is too old',
  async (version) => {
    const { cluster, client } = clientOfNodesWith('0.16.0', version);

    await cluster.settle(client.put('k', 'v'));

    expect(cluster.calls.filter(({ method }) => method === 'put')).toMatchObject([{ endpoint: 'node1:1' }]);
  },
);
