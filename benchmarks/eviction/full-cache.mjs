import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { fill, temporaryDirectory } from '../dist/harness/index.js';

/** Returns a key of 20 bytes that may be evicted. */
export const cacheKey = (kind, number) => `cache:${kind}${String(number).padStart(13, '0')}`;

/** Starts three nodes, and puts keys until they evict. `statuses` asks the nodes that run. */
export async function startFullCache({ limitMib, value, durability }) {
  const cluster = await startLocalCluster({
    dataDirectory: temporaryDirectory(),
    basePort: 0,
    durability,
    evictPrefixes: ['cache:'],
    extraArguments: ['--memory-limit', String(limitMib * 2 ** 20)],
  });
  const client = new KvClient(cluster.endpoints);
  const statuses = () =>
    Promise.all(cluster.nodes.flatMap(({ pid, address }) => (pid ? client.status(address) : [])));
  // Each step fills about a hundredth of the limit.
  const step = Math.ceil((limitMib * 2 ** 20) / 100 / (1.4 * (value.length + 80)));
  for (let first = 0; !(await statuses()).some(({ eviction }) => eviction.evictedKeys > 0); first += step)
    await fill(client, step, (number) => [cacheKey('f', first + number), value]);
  const stop = async () => {
    await client.close();
    await cluster.stop();
  };
  return { cluster, client, statuses, stop };
}
