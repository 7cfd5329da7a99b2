/**
 * What ten quotas cost. Three clusters of three nodes take the same load in turns: one with ten quotas, and two without, whose
 * ratio shows the noise. The keys lie under all the quotas, whose prefixes differ only at their ends.
 *
 *     node benchmarks/quotas/rate.bench.mjs [ROUNDS] [OPERATIONS_PER_TURN]
 *
 * @needs linux
 * @quick 2 2000
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { closedLoop, inTurns, printRatio, temporaryDirectory, usageOf } from '../dist/harness/index.js';

const [rounds = 30, operationsPerTurn = 20_000] = process.argv.slice(2).map(Number);
const tenQuotas = Array.from({ length: 10 }, (_, team) => `team-${team}:=1000000000`);
const value = 'v'.repeat(100);
const keyOf = (number) => `team-${9 - (number % 10)}:${number % 10_000}`;

const sides = [];
for (const quotas of [tenQuotas, [], []]) {
  const dataDirectory = temporaryDirectory();
  const cluster = await startLocalCluster({ dataDirectory, basePort: 0, durability: 'os', quotas });
  sides.push({ cluster, client: new KvClient(cluster.endpoints, { timeoutMs: 60_000 }) });
}

const turns = sides.map((side) => () => measure(side));
await inTurns(turns, 3);
const [limited, free, control] = await inTurns(turns, rounds);
for (const figure of ['puts a second', 'puts a CPU second of the nodes']) {
  const of = (results) => results.map((result) => result[figure]);
  printRatio(`${figure}, ten quotas / none`, [of(limited), of(free)]);
  printRatio(`${figure}, none / none`, [of(control), of(free)]);
}
for (const { cluster, client } of sides) {
  await client.close();
  await cluster.stop();
}

async function measure({ cluster, client }) {
  const cpuSeconds = () => usageOf(cluster.nodes.map(({ pid }) => pid)).cpuSeconds;
  const [startMs, cpuBefore] = [performance.now(), cpuSeconds()];
  const put = (number) => client.put(keyOf(number), value, { previous: false });
  await closedLoop(put, 256, (started) => started < operationsPerTurn);
  return {
    'puts a second': (operationsPerTurn * 1_000) / (performance.now() - startMs),
    'puts a CPU second of the nodes': operationsPerTurn / (cpuSeconds() - cpuBefore),
  };
}
