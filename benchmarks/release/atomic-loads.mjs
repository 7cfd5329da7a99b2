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
    const { applied, version } = await client.put(key, value, { ...condition, previous: false });
    if (!applied) throw new Error(`the condition on ${key} was refused`);
    versions.set(key, version);
  },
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
  await inParallel(inFlight, async (worker) => {
    const caller = { client: clients[worker % load.clients], worker, inFlight, redisUrl };
    for (; performance.now() < startMs + durationMs; operations += 1) await atomicWorkloads[workload](caller);
  });
  return { operations, opsPerSecond: (operations * 1_000) / (performance.now() - startMs) };
}

function below(count) {
  return Math.floor(Math.random() * count);
}
