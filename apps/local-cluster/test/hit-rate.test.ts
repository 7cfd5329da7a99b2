import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { metricOf } from './metrics.js';
import { createStage } from './stage.js';

const stage = createStage();

it('counts a get that a client sends to two owners once, as a hit or as a miss', async () => {
  const cluster = await stage.cluster({ httpPort: 0 });
  const writer = stage.client(cluster.endpoints, { consistency: 'all' });
  await writer.put('present', 'v');
  await writer.delete('deleted');
  await writer.put('expired', 'v', { ttlMs: 1 });
  const total = async (name: string) => {
    const counts = await Promise.all(cluster.nodes.map((node) => metricOf(cluster, node, name)));
    return counts.reduce((sum, count) => sum + count, 0);
  };
  const directReads = 'kv_call_duration_seconds_count{service="kv",call="replicaRead"}';
  const counts = () => Promise.all(['kv_get_hits_total', 'kv_get_misses_total', directReads].map(total));
  const client = stage.client(cluster.endpoints);
  // A slow get is sent again and counts again, so the test waits for a round without that.
  await eventually('five reads of two owners count as one hit and three misses', async () => {
    const before = await counts();
    await client.has('present');
    for (const key of ['present', 'absent', 'deleted', 'expired']) await client.get(key);
    return (await counts()).map((count, index) => count - before[index]!).join() === '1,3,10';
  });
  expect(await total('kv_get_hits_total')).toBeGreaterThan(0);
});
