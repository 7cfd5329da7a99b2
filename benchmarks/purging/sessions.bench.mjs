/**
 * The memory and the disk space that a cache of sessions takes. Three nodes get 2,000 values of 1 KB a second, each with a minute
 * to live. Each minute it prints the peaks of the first node.
 *
 *     node benchmarks/purging/sessions.bench.mjs [minutes, 10] [puts a second, 2000]
 *
 * @quick 1 100
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { megabytes, steadyLoad, temporaryDirectory } from '../dist/harness/index.js';

const [minutes = 10, perSecond = 2_000] = process.argv.slice(2).map(Number);
const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const client = new KvClient(cluster.endpoints);
const store = join(cluster.nodes[0].dataDirectory, 'store');
const diskBytes = () =>
  readdirSync(store).reduce(
    (sum, name) => sum + (statSync(join(store, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
const value = 's'.repeat(1_000);
const load = steadyLoad((number) => client.put(`session:${number}`, value, { ttlMs: 60_000 }), perSecond);
for (let minute = 1; minute <= minutes; minute += 1) {
  const looks = [];
  for (let second = 0; second < 60; second += 1) {
    await sleep(1_000);
    looks.push({ ...(await client.status(cluster.endpoints[0])), disk: diskBytes() });
  }
  const most = (name) => Math.max(...looks.map((look) => look[name]));
  const { p99Ms, failures } = load.take();
  console.log(
    `minute ${minute}: memory ${megabytes(most('memoryBytes'))}, disk ${megabytes(most('disk'))}, ${most('tombstones')} remainders, p99 ${p99Ms.toFixed(1)} ms, ${failures.length} failed`,
  );
}
load.stop();
await client.close();
await cluster.stop();
