/**
 * The rate at which 50 connections read one key through the gateway, divided by that through the gateway of another built checkout. Both
 * use the same three nodes.
 *
 *     node benchmarks/redis/reads.bench.mjs [--against CHECKOUT] [--turns 7]
 *
 * @needs redis-benchmark
 * @quick --turns 1
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { inTurns, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { redisBenchmark, startGateway } from './programs.mjs';

const here = resolve(import.meta.dirname, '../..');
const { values: options } = parseArgs({
  options: { against: { type: 'string', default: here }, turns: { type: 'string', default: '7' } },
});
const loads = [
  { command: 'GET', bytes: 100, count: 20_000 },
  { command: 'GET', bytes: 10_000, count: 10_000 },
  { command: 'GET', bytes: 2_500_000, count: 200 },
  { command: 'EXISTS', bytes: 100, count: 20_000 },
  { command: 'EXISTS', bytes: 2_500_000, count: 1_000 },
];

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const client = new KvClient(cluster.endpoints);
const gateways = [];
try {
  for (const root of [here, options.against]) gateways.push(await startGateway(root, cluster.endpoints));
  for (const load of loads) await compare(load);
} finally {
  for (const { stop } of gateways) await stop();
  await client.close();
  await cluster.stop();
}

async function compare({ command, bytes, count }) {
  await client.put('page', 'p'.repeat(bytes));
  const sides = gateways.map(({ port }) => async () => {
    const rates = await redisBenchmark(port, ['-n', count, command, 'page']);
    return rates[command];
  });
  // V8 needs one turn to compile the code of the gateways.
  await inTurns(sides, 1);
  printRatio(`${command} of ${bytes} bytes`, await inTurns(sides, Number(options.turns)));
}
