/**
 * The CPU time of a node at rest and while it purges, and the time to repair missed writes. There are three nodes, with values of
 * 1 KB. Bytes are counted for the whole loopback interface, so nothing else should use it.
 *
 *     node benchmarks/purging/repair.bench.mjs [keys, 1000000] [missed, 10000]
 *
 * @needs linux
 * @quick 2000 200
 */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { fill, megabytes, steadyLoad, temporaryDirectory, until, usageOf } from '../dist/harness/index.js';

const [keys = 1_000_000, missed = 10_000] = process.argv.slice(2).map(Number);
const value = 'v'.repeat(1_000);
const recordBytes = 1_064;
const extraArguments = ['--snapshot-interval', '0'];
const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  durability: 'interval',
  extraArguments,
});
const client = new KvClient(cluster.endpoints);
const [first, , third] = cluster.nodes;
const holds = (count) => until(async () => (await client.status(third.address)).keys === count);
const loopbackBytes = () => Number(/lo: *(\d+)/.exec(readFileSync('/proc/net/dev', 'utf8'))[1]);

await fill(client, keys, (number) => [`key:${number}`, value]);
await holds(keys);
// Wait until the garbage of the filling has been collected.
await sleep(45_000);
console.log(`at rest: ${await shareOfCore(30_000)} of a core`);
const deletes = steadyLoad((number) => client.delete(`gone:${number}`), 0.5);
console.log(`with purge rounds: ${await shareOfCore(80_000)} of a core`);
deletes.stop();
await until(async () => (await client.status(first.address)).tombstones === 0);

await third.stop();
await fill(client, missed, (number) => [`missed:${number}`, value]);
// Wait until no write is still queued for the stopped node.
await sleep(6_000);
third.start();
// Repair begins as soon as the node listens, which is before it serves.
await until(() => client.status(third.address, { timeoutMs: 100 }).catch(() => false));
const [startMs, startBytes] = [performance.now(), loopbackBytes()];
await holds(keys + missed);
const moved = loopbackBytes() - startBytes;
console.log(
  `${missed} of ${keys + missed} repaired in ${((performance.now() - startMs) / 1_000).toFixed(1)} s by ${megabytes(moved)}, ${(moved / (missed * recordBytes)).toFixed(2)} x their bytes`,
);
await client.close();
await cluster.stop();

async function shareOfCore(forMs) {
  const before = usageOf([first.pid]).cpuSeconds;
  await sleep(forMs);
  const cpuMs = 1_000 * (usageOf([first.pid]).cpuSeconds - before);
  return `${((100 * cpuMs) / forMs).toFixed(2)} %`;
}
