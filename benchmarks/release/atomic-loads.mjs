/** The loads of updates and transactions in `against.bench.mjs`. They run in its process for the clients. */
import { Redis } from 'ioredis';

import { fill, importFrom, inParallel } from '../dist/harness/index.js';
import { transfer } from '../transactions/transfer.mjs';

const keys = 10_000;
const value = 'v'.repeat(100);
const clients = [];
const versions = new Map();
let gateway;

export const atomicWorkloads = {
  /** Each worker has keys of its own, so no condition fails. */
  'conditional-put': async ({ client, worker, inFlight }) => {
    const key = `checked:${worker + inFlight * below(keys / inFlight)}`;
    const condition = versions.has(key) ? { ifVersion: versions.get(key) } : { ifAbsent: true };
    const { applied, version, current } = await client.put(key, value, { ...condition, previous: false });
    versions.set(key, version ?? current?.version);
    if (!applied) throw new Error(`the condition on ${key} was refused`);
  },
  'hot-counter': ({ client }) => client.increment('counter'),
  transfer: ({ client }) => transfer(client, keys),
  'hot-transfer': ({ client }) => transfer(client, 10),
  mset: ({ redisUrl }) =>
    (gateway ??= new Redis(redisUrl)).mset(`first:${below(keys)}`, value, `second:${below(keys)}`, value),
};

export async function runAtomicLoad({ root, endpoints, redisUrl, load }) {
  const { KvClient } = await importFrom(root, 'packages/client');
  const isFirst = clients.length === 0;
  while (clients.length < load.clients)
    clients.push(new KvClient(endpoints, { timeoutMs: 30_000, valueEncoding: 'json' }));
  if (isFirst) await fill(clients[0], keys, (number) => [`account:${number}`, 0]);

  const { workload, inFlight, durationMs } = load;
  const startMs = performance.now();
  let operations = 0;
  const errors = [];
  await inParallel(inFlight, async (worker) => {
    const caller = { client: clients[worker % load.clients], worker, inFlight, redisUrl };
    while (performance.now() < startMs + durationMs)
      await atomicWorkloads[workload](caller).then(
        () => (operations += 1),
        (error) => errors.push(error),
      );
  });
  if (errors.length > 0)
    console.error(`${root}: ${errors.length} of ${workload} failed: ${errors[0].message}`);
  return { operations, opsPerSecond: (operations * 1_000) / (performance.now() - startMs) };
}

function below(count) {
  return Math.floor(Math.random() * count);
}
