/**
 * How far floods of writes take a prefix beyond its quota, on the fullest of three nodes. Each flood has a prefix of its own, and
 * each of its writers goes on until it is refused.
 *
 *     node benchmarks/quotas/overshoot.bench.mjs [QUOTA_MIB] [ROUNDS]
 *
 * @quick 1 1
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { inParallel, print, temporaryDirectory } from '../dist/harness/index.js';

const [quotaMib = 16, rounds = 3] = process.argv.slice(2).map(Number);
const [small, large] = ['v'.repeat(100), 'v'.repeat(1_000_000)];
const commit = (key) =>
  client.commit({
    writes: Array.from({ length: 10 }, (_, index) => ({
      type: 'put',
      key: `${key}/${index}`,
      value: 'v'.repeat(1_000),
    })),
  });
const floods = [
  ['puts of 100 bytes', 256, (key) => client.put(key, small)],
  ['puts of 100 bytes', 10_000, (key) => client.put(key, small)],
  ['commits of ten values of 1,000 bytes', 64, commit],
  ['puts of 1 MB', 4, (key) => client.put(key, large)],
  ['puts of 1 MB', 48, (key) => client.put(key, large)],
];
const prefixOf = (flood, round) => `flood-${flood}-${round}:`;
const range = (length) => Array.from({ length }, (_, index) => index);

const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  quotas: floods.flatMap((_, flood) =>
    range(rounds).map((round) => `${prefixOf(flood, round)}=${quotaMib * 2 ** 20}`),
  ),
});
const client = new KvClient(cluster.endpoints, { timeoutMs: 60_000 });

for (const [flood, [title, inFlight, write]] of floods.entries()) {
  const overshootsMib = [];
  let unknown = 0;
  for (const prefix of range(rounds).map((round) => prefixOf(flood, round))) {
    let next = 0;
    await inParallel(inFlight, async () => {
      for (let isFull = false; !isFull;) {
        await write(`${prefix}${next++}`).catch((error) => {
          isFull = error.code === 'memory-full';
          if (!isFull && error.code !== 'overloaded') throw error;
          if (isFull && error.outcome === 'unknown') unknown += 1;
        });
      }
    });
    // The third copies and the settles of commits follow the answers.
    await sleep(2_000);
    const [{ quota }] = (await client.usage({ prefix })).quotas;
    overshootsMib.push(((quota.usedBytes - quota.bytesMax) / 2 ** 20).toFixed(2));
  }
  print(
    `${title}, ${inFlight} in flight: ${overshootsMib.join(', ')} MiB above ${quotaMib} MiB; ${unknown} refusals unknown`,
  );
}
await client.close();
await cluster.stop();
