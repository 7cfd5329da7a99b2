/** The loads of updates, transactions and the gateway in `against.bench.mjs`. They run in its process for the clients. */
import { Redis } from 'ioredis';

import { fill, importFrom, inParallel } from '../dist/harness/index.js';
import { pipelined, redisBenchmark } from '../redis/programs.mjs';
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
  set: ({ gatewayPort }) =>
    (gateway ??= new Redis(gatewayPort, '127.0.0.1')).set(`plain:${below(keys)}`, value),
  mset: ({ gatewayPort }) =>
    (gateway ??= new Redis(gatewayPort, '127.0.0.1')).mset(
      `first:${below(keys)}`,
      value,
      `second:${below(keys)}`,
      value,
    ),
};

/** These loads run `redis-benchmark -P 16` with this many requests in a turn. */
export const pipelinedWorkloads = { 'pipelined-set': 40_000, 'pipelined-get': 80_000 };

export async function runPipelinedLoad({ gatewayPort, load: { workload, inFlight } }) {
  const [test, operations] = [workload.slice(-3), pipelinedWorkloads[workload]];
  const options = ['-t', test, '-n', operations, '-c', Math.ceil(inFlight / 16), ...pipelined];
  const rates = await redisBenchmark(gatewayPort, options);
  return { operations, opsPerSecond: rates[test.toUpperCase()] };
}

export async function runAtomicLoad({ root, endpoints, gatewayPort, load }) {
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
    const caller = { client: clients[worker % load.clients], worker, inFlight, gatewayPort };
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
