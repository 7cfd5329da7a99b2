/**
 * The cost of reading keys in order from three nodes. It compares a prefix of ten keys with a get, among few keys and among many,
 * and a pass over all entries with a scan.
 *
 *     node benchmarks/ranges/ranges.bench.mjs [keys, 1000000]
 *
 * @quick 2000
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { fill, median, temporaryDirectory } from '../dist/harness/index.js';

const keysMax = Number(process.argv[2] ?? 1_000_000);
const rounds = 500;
const value = 'v'.repeat(100);
const keyOf = (number) => `user:${String(number).padStart(9, '0')}`;
const prefixOf = (number) => keyOf(number).slice(0, -1);

const directory = temporaryDirectory();
const cluster = await startLocalCluster({ dataDirectory: directory, basePort: 0, durability: 'interval' });
const client = new KvClient(cluster.endpoints);
try {
  const prefixTimes = [];
  for (const keys of [keysMax / 10, keysMax]) {
    await fill(client, keys, (number) => [keyOf((number * 7_919) % keys), value]);
    const first = await timeOf(() => tenOf(0));
    const times = await sideBySide(keys, { get: (number) => client.get(keyOf(number)), prefix: tenOf });
    prefixTimes.push(times.prefix);
    const ratio = (times.prefix / times.get).toFixed(2);
    console.log(
      `${keys} keys: get ${us(times.get)}, ten by prefix ${us(times.prefix)} = ${ratio} x (the first one ${us(first)})`,
    );
  }
  console.log(
    `a prefix among ten times as many keys takes ${(prefixTimes[1] / prefixTimes[0]).toFixed(2)} x`,
  );
  const passes = { scan: () => client.scan(), entries: () => client.entries(), keys: () => client.keys() };
  for (let round = 0; round < 2; round += 1) {
    for (const [name, pass] of Object.entries(passes)) {
      const beforeBytes = process.memoryUsage().rss;
      let peakBytes = beforeBytes;
      let entries = 0;
      const ms = await timeOf(async () => {
        for await (const entry of pass()) {
          entries += entry === undefined ? 0 : 1;
          if (entries % 10_000 === 0) peakBytes = Math.max(peakBytes, process.memoryUsage().rss);
        }
      });
      const perSecond = Math.round((entries / ms) * 1_000);
      const grown = Math.round((peakBytes - beforeBytes) / 1e6);
      console.log(`${name}: ${entries} entries, ${perSecond} a second; the client grew by ${grown} MB`);
    }
  }
} finally {
  await client.close();
  await cluster.stop();
}

async function tenOf(number) {
  let count = 0;
  for await (const entry of client.entries({ prefix: prefixOf(number) })) count += entry.length;
  if (count !== 20) throw new Error(`${count / 2} entries begin with ${prefixOf(number)}`);
}

/** Returns the median milliseconds of each operation. The operations alternate, so that both meet the same state of the machine. */
async function sideBySide(keys, operations) {
  const times = Object.fromEntries(Object.keys(operations).map((name) => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const [name, operation] of Object.entries(operations)) {
      times[name].push(await timeOf(() => operation((round * 104_729) % keys)));
    }
  }
  return Object.fromEntries(Object.entries(times).map(([name, all]) => [name, median(all)]));
}

async function timeOf(work) {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

function us(ms) {
  return `${Math.round(ms * 1_000)} µs`;
}
