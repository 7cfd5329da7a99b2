/**
 * What an operator waits for on three default nodes with many keys, beside a client with 200 operations a second.
 *
 *     node benchmarks/dist/size/main.js [--keys 1000000] [--value-bytes 100] [--steps mirrors,keys,…]
 *
 * Machines differ, so each time is also given as a share of the time in which the same run loads the keys through the client.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';
import { Command } from 'commander';

import { listOf, wholeNumber } from '../harness/arguments.js';
import {
  closedLoop,
  megabytes,
  messageOf,
  print,
  quantile,
  steadyLoad,
  temporaryDirectory,
  usageOf,
} from '../harness/index.js';
import { versionOf } from '../peers/program.js';
import { dataOf, type StepName, steps, timeRedisSync } from './steps.js';

const names = Object.keys(steps) as StepName[];
const options = new Command('size')
  .option('--keys <N>', 'the number of keys', wholeNumber, 1_000_000)
  .option('--value-bytes <N>', 'the size of each value', wholeNumber, 100)
  .option('--steps <list>', 'the steps after the load; import needs export', listOf(names), names)
  .parse()
  .opts<{ keys: number; valueBytes: number; steps: readonly StepName[] }>();
const data = dataOf(options);
const { keys, keyOf, valueOf } = data;

if (versionOf('redis-server') !== undefined)
  print(`full sync of Redis: ${seconds(await timeRedisSync(data))}`);

const directory = temporaryDirectory();
const cluster = await startLocalCluster({ dataDirectory: directory, basePort: 0 });
const [client, other] = [new KvClient(cluster.endpoints), new KvClient(cluster.endpoints)];
const loadMs = await timeOf(() =>
  closedLoop(
    (number) => client.put(keyOf(number), valueOf(number), { previous: false, timeoutMs: 60_000 }),
    options.valueBytes > 500 ? 256 : 1_024,
    (started) => started < keys,
  ),
);
const { memoryBytes } = await client.status(cluster.endpoints[0]!);
const { residentBytes } = usageOf([cluster.nodes[0]!.pid!]);
const diskBytes = bytesIn(cluster.nodes[0]!.dataDirectory);
print(
  `load: ${seconds(loadMs)}; a node counts ${megabytes(memoryBytes)}, with ${megabytes(residentBytes)} resident and ${megabytes(diskBytes)} on disk`,
);

const load = steadyLoad((count) => {
  const number = (count * 104_729) % keys;
  if (count % 2 === 0) return other.get(keyOf(number));
  return count % 4 === 1
    ? other.put(keyOf(number), valueOf(number))
    : other.put(`session:${count}`, valueOf(number), { ttlMs: 2_000 });
}, 200);
const nodes = [...cluster.nodes];
for (const name of options.steps) {
  // The pause keeps a step from meeting the background work of the one before. Only `keys` is meant to wait for it.
  if (name !== 'keys') await sleep(loadMs / 10);
  const work = await steps[name]({ keys, client, nodes, directory, endpoints: cluster.endpoints });
  load.take();
  const ms = await timeOf(work);
  const { p99Ms, times, failures } = load.take();
  const latency =
    times.length === 0
      ? 'none ended'
      : `p99 ${p99Ms.toFixed(0)} ms, longest ${quantile(times, 1).toFixed(0)} ms`;
  print(
    `${name}: ${seconds(ms)}, ${(ms / loadMs).toFixed(3)} of the load; other operations: ${latency}, ${failures.length} failed`,
  );
  if (failures.length > 0) print(`  ${messageOf(failures[0])}`);
}
load.stop();
await Promise.all([client.close(), other.close(), ...nodes.map((node) => node.kill())]);

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const beganAtMs = performance.now();
  await work();
  return performance.now() - beganAtMs;
}

/** A node may delete a file while this function adds up the sizes. */
function bytesIn(folder: string): number {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => statSync(join(folder, path), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, bytes) => sum + bytes, 0);
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
