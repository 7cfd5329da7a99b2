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

import { fill, megabytes, processorMsOf, steadyLoad, temporaryDirectory, until } from '../shared/stage.mjs';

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
// Until the garbage of filling is collected.
await sleep(45_000);
console.log(`at rest: ${await shareOfCore(30_000)} of a core`);
const deletes = steadyLoad((number) => client.delete(`gone:${number}`), 0.5);
console.log(`with purge rounds: ${await shareOfCore(80_000)} of a core`);
deletes.stop();
await until(async () => (await client.status(first.address)).tombstones === 0);

await third.stop();
await fill(client, missed, (number) => [`missed:${number}`, value]);
// Until no write waits for it any more.
await sleep(6_000);
third.start();
// Repair begins as soon as it listens, before it serves.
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
  const beforeMs = processorMsOf(first.pid);
  await sleep(forMs);
  return `${((100 * (processorMsOf(first.pid) - beforeMs)) / forMs).toFixed(2)} %`;
}
