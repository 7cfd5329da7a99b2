import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { metricOf } from './metrics.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();
const memoryBytesMax = 4 * 2 ** 20;

it('real nodes make room in a cache, tell watchers, and count the evictions', async () => {
  const cluster = await stage.cluster({
    evictPrefixes: ['cache:'],
    extraArguments: ['--memory-limit', String(memoryBytesMax)],
    httpPort: 0,
  });
  const client = stage.client(cluster.endpoints);
  const value = 'v'.repeat(10_000);
  await client.put('session:1', value);
  await client.put('cache:first', value);
  const mirror = await client.mirror({ prefix: 'cache:first' });
  expect(mirror.has('cache:first')).toBe(true);

  const hasRoom = async () => (await client.status(cluster.endpoints[0]!)).memoryBytes < 0.8 * memoryBytesMax;
  for (let round = 0; round < 20; round += 1) {
    await eventually('there is room', hasRoom);
    await Promise.all(Array.from({ length: 20 }, (_, index) => client.put(`cache:${round}:${index}`, value)));
  }
  await eventually('the watcher sees the unused key go', async () => {
    if (await hasRoom())
      await client.put(`cache:${(await client.status(cluster.endpoints[0]!)).uptimeMs}`, value);
    return !mirror.has('cache:first');
  });

  expect(await client.get('session:1')).toBe(value);
  expect(await metricOf(cluster, cluster.nodes[0]!, 'kv_evicted_keys_total')).toBeGreaterThan(0);
  const { stdout } = await runKv(['status', '--endpoints', cluster.endpoints.join()]);
  expect(stdout).toMatch(/^node1: evicted [1-9]\d* keys under cache:$/m);
});
