/**
 * The rates of this checkout divided by those of another one. Each has its own client and three nodes, and must be built. A ratio
 * is the median of 31 short turns, since a machine's speed changes from second to second.
 *
 *     node benchmarks/release/against.bench.mjs OTHER_CHECKOUT [--in-flight 1024,256,64,8,1] [--durability interval]
 *
 * @quick --in-flight 8
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

import { inTurns, printRatio, rateOf, temporaryDirectory } from '../dist/harness/index.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'in-flight': { type: 'string', default: '1024,256,64,8,1' },
    durability: { type: 'string', default: 'interval' },
  },
});
const inFlightCounts = options['in-flight'].split(',').map(Number);
if (positionals.length !== 1 || !inFlightCounts.every((count) => Number.isInteger(count) && count > 0)) {
  console.error(
    'usage: against.bench.mjs OTHER_CHECKOUT [--in-flight 1024,256,64,8,1] [--durability interval]',
  );
  process.exit(2);
}
const value = 'v'.repeat(100);
const keyOf = (number) => `key:${(number * 7_919) % 10_000}`;
const sides = [await open(resolve(import.meta.dirname, '../..')), await open(positionals[0])];
for (const inFlight of inFlightCounts) {
  const expiring = { 256: ['putExpiring', 'getExpiring'], 1: ['putExpiring'] }[inFlight] ?? [];
  for (const kind of ['put', 'get', ...expiring]) {
    for (const side of sides) await rateOf(side[kind], { inFlight, forMs: 5_000 });
    const measurements = sides.map((side) => () => rateOf(side[kind], { inFlight, forMs: 250 }));
    const format = (rate) => `${((inFlight * 1e6) / rate).toFixed(0)} µs each`;
    printRatio(`${kind}, ${inFlight} in flight, rate`, await inTurns(measurements, 31), format);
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
    durability: options.durability,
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
