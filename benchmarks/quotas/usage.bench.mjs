/**
 * How long `kv usage` takes on a node with many small keys and five large values, and how it delays another client's gets.
 *
 *     node benchmarks/quotas/usage.bench.mjs [KEYS]
 *
 * @needs linux
 * @quick 50000
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { fill, print, quantile, steadyLoad, temporaryDirectory, usageOf } from '../dist/harness/index.js';

const [keys = 10_000_000] = process.argv.slice(2).map(Number);
const keysPerFill = 50_000;
const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  nodes: 1,
  durability: 'os',
  extraArguments: ['--snapshot-interval', '0'],
});
const [operator, other] = [new KvClient(cluster.endpoints), new KvClient(cluster.endpoints)];
const cpuSeconds = () => usageOf([cluster.nodes[0].pid]).cpuSeconds;

// One key in ten is an order, and the others are sessions.
const entryOf = (number) => [`${number % 10 === 0 ? 'orders' : 'sessions'}:${number}`, 'v'.repeat(50)];
for (let first = 0; first < keys; first += keysPerFill)
  await fill(operator, Math.min(keysPerFill, keys - first), (number) => entryOf(first + number));
await fill(operator, 5, (number) => [`images/${number}`, 'v'.repeat(1_000_000)]);
await sleep(5_000);

const gets = steadyLoad((number) => other.get(entryOf(number)[0]), 1_000);
const latencies = () => {
  const { times } = gets.take();
  return `gets p50 ${quantile(times, 0.5).toFixed(1)} ms, p99 ${quantile(times, 0.99).toFixed(1)} ms`;
};
for (const prefix of ['', '', '', 'images/', 'orders:']) {
  gets.take();
  await sleep(2_000);
  const before = latencies();
  const [startMs, cpuBefore] = [performance.now(), cpuSeconds()];
  const { prefixes, total } = await operator.usage({ prefix });
  const took = `${Math.round(performance.now() - startMs)} ms, ${(cpuSeconds() - cpuBefore).toFixed(2)} s of CPU`;
  const found = prefixes.map(({ name, keys: count }) => `${name} ${count}`).join(', ');
  print(
    `prefix '${prefix}': ${took}; ${total.keys} keys (${found}); before: ${before}; meanwhile: ${latencies()}`,
  );
}
gets.stop();
await Promise.all([operator.close(), other.close()]);
await cluster.stop();
