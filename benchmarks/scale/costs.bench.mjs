/**
 * The messages and bytes that each kind of work costs all nodes together, by the size of the cluster. The
 * nodes are simulated, so every run has the same figures. Probes, anti-entropy and purging count only in the
 * last row.
 *
 *     node benchmarks/scale/costs.bench.mjs [sizes, 3,12,24,96]
 *
 * @quick 3,4
 */
import { startSimulatedCluster } from './simulated-cluster.mjs';

const sizes = (process.argv[2] ?? '3,12,24,96').split(',').map(Number);
if (!sizes.every((size) => Number.isInteger(size) && size >= 3)) {
  console.error('usage: costs.bench.mjs [numbers of nodes, each at least 3, as in 3,12,24]');
  process.exit(2);
}

const keys = 5_000;
const value = 'v'.repeat(100);
const keyOf = (index) => `key:${String(index).padStart(4, '0')}`;

const table = {};
for (const size of sizes) {
  for (const [name, cost] of Object.entries(await costsOf(size)))
    (table[name] ??= {})[size] = cost < 10 ? Number(cost.toFixed(1)) : Math.round(cost);
}
console.table(table);

async function costsOf(size) {
  const cluster = await startSimulatedCluster(size);
  const { client, run, pass, rangeBytes } = cluster;
  const messages = () => cluster.messages() - cluster.backgroundMessages();
  const meanOf = async (count, times, work) => {
    const before = count();
    for (let index = 0; index < times; index += 1) await work(index);
    // The last owner of a write gets it a little later.
    await pass(30);
    return (count() - before) / times;
  };
  const list = async (from, limit) => {
    const found = [];
    for await (const entry of client.entries({ gte: keyOf(from), limit })) found.push(entry);
    if (found.length !== limit) throw new Error(`a range returned ${found.length} of its ${limit} entries`);
  };
  const second = () => pass(1_000);

  await run(client.putMany(Array.from({ length: keys }, (_, index) => [keyOf(index), value])));
  await second();
  const get = await meanOf(messages, 100, (index) => run(client.get(keyOf(index))));
  const put = await meanOf(messages, 100, (index) => run(client.put(keyOf(index), value)));
  const range = await meanOf(messages, 10, (index) => run(list(100 * index, 10)));
  const bytes = await meanOf(rangeBytes, 10, (index) => run(list(100 * index, 100)));
  const idle = await meanOf(cluster.messages, 5, second);
  const mirror = await run(client.mirror({ prefix: 'key:000' }));
  const watch = await meanOf(messages, 5, second);
  mirror.close();
  return {
    'get, messages': get,
    'put, messages': put,
    'range of 10 keys, messages': range,
    'range of 100 keys, kB between nodes': bytes / 1_000,
    'quiet prefix watch, messages a second': watch,
    'idle cluster, messages a second': idle,
  };
}
