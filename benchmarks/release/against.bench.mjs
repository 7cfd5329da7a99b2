/**
 * Rates of this checkout, client and three nodes, divided by those of another one that is built: medians of 31 short turns, since a
 * machine's speed changes from second to second.
 *
 *     node benchmarks/release/against.bench.mjs OTHER_CHECKOUT
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { peakOf, quantile, temporaryDirectory } from '../shared/stage.mjs';

const value = 'v'.repeat(100);
const keyOf = (number) => `key:${(number * 7_919) % 10_000}`;
const sides = [await open(resolve(import.meta.dirname, '../..')), await open(process.argv[2])];
for (const inFlight of [1_024, 256, 64, 8, 1]) {
  for (const kind of ['put', 'get', ...(inFlight === 256 ? ['putExpiring', 'getExpiring'] : [])]) {
    const ratios = [];
    for (const side of sides) await peakOf(side[kind], { inFlight, forMs: 5_000 });
    for (let round = 0; round < 31; round += 1) {
      const rates = [];
      for (const index of round % 2 === 0 ? [0, 1] : [1, 0])
        rates[index] = await peakOf(sides[index][kind], { inFlight, forMs: 250 });
      ratios.push(rates[0] / rates[1]);
    }
    const [low, median, high] = [0.25, 0.5, 0.75].map((share) => quantile(ratios, share).toFixed(2));
    console.log(`${kind}, ${inFlight} in flight: ${median} (quartiles ${low}–${high})`);
  }
}
for (const side of sides) await side.close();

async function open(root) {
  const load = (path) => import(pathToFileURL(resolve(root, path, 'dist/index.js')).href);
  const [{ KvClient }, { startLocalCluster }] = [
    await load('packages/client'),
    await load('apps/local-cluster'),
  ];
  const cluster = await startLocalCluster({
    dataDirectory: temporaryDirectory(),
    basePort: 0,
    durability: 'interval',
  });
  const client = new KvClient(cluster.endpoints);
  return {
    put: (number) => client.put(keyOf(number), value, { previous: false }),
    get: (number) => client.get(keyOf(number)),
    putExpiring: (number) => client.put(`ttl:${keyOf(number)}`, value, { previous: false, ttlMs: 3_600_000 }),
    getExpiring: (number) => client.get(`ttl:${keyOf(number)}`),
    close: () => client.close().then(() => cluster.stop()),
  };
}
