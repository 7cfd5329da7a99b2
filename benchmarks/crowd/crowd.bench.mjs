/**
 * What a fixed rate of operations costs when more and more clients share it. The systems are three nodes, a gateway in front of them, and one
 * Redis. All clients run in this process, and each begins its operations at random times: 80 % gets, 15 % puts and 5 % increments.
 *
 *     node benchmarks/crowd/crowd.bench.mjs [--clients 10,100,400] [--rate 120] [--seconds 15] [--against CHECKOUT]
 *
 * With `--against`, the nodes and clients of another built checkout are measured too.
 *
 * @needs linux
 * @needs redis-server
 * @quick --clients 4 --seconds 1
 */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import {
  alignedTable,
  importFrom,
  print,
  quantile,
  temporaryDirectory,
  usageOf,
} from '../dist/harness/index.js';
import { startGateway } from '../dist/peers/gateway.js';
import { startRedis } from '../dist/peers/redis-servers.js';

const here = resolve(import.meta.dirname, '../..');
const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options } = parseArgs({
  options: {
    clients: text('10,100,400'),
    rate: text('120'),
    seconds: text('15'),
    against: { type: 'string' },
  },
});
const rate = Number(options.rate);
const measuredMs = 1_000 * Number(options.seconds);

const systems = {
  kv: () => openCluster(here),
  ...(options.against && { 'kv, other checkout': () => openCluster(options.against) }),
  'kv through the gateway': openGateway,
  Redis: openRedis,
};
const crowds = options.clients.split(',').map(Number);
const rows = [];
for (const [name, open] of Object.entries(systems)) {
  const system = await open();
  try {
    await warmUp(system);
    const cells = [];
    for (const clients of crowds) cells.push(await measure(system, clients));
    rows.push([name, ...cells]);
  } finally {
    await system.stop();
  }
}
print(alignedTable(['CPU time; median; p99 in ms', ...crowds.map((clients) => `${clients} clients`)], rows));

async function openCluster(root) {
  const { startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  const { KvClient } = await importFrom(root, 'packages/client');
  const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
  const { endpoints } = cluster;
  return { endpoints, connect: () => new KvClient(endpoints), stop: () => cluster.stop() };
}

async function openGateway() {
  const cluster = await openCluster(here);
  const gateway = await startGateway(here, cluster.endpoints);
  return {
    connect: () => redisAt(`127.0.0.1:${gateway.port}`),
    stop: () => gateway.stop().then(cluster.stop),
  };
}

async function openRedis() {
  const { endpoints, stop } = await startRedis('always', 0);
  return { connect: () => redisAt(endpoints[0]), stop };
}

function redisAt(endpoint) {
  const redis = new Redis(`redis://${endpoint}`);
  return {
    get: (key) => redis.get(key),
    put: (key, value) => redis.set(key, value),
    increment: (key) => redis.incr(key),
    close: () => redis.quit(),
  };
}

/** Only one system runs at a time, so all descendants of this process are its servers. */
function descendantsOf(pid) {
  const children = spawnSync('pgrep', ['-P', pid], { encoding: 'utf8' }).stdout.match(/\d+/g) ?? [];
  return children.flatMap((child) => [Number(child), ...descendantsOf(child)]);
}

function operate(client) {
  const draw = Math.random();
  const key = Math.floor(5_000 * Math.random());
  if (draw < 0.05) return client.increment(`count:${key}`);
  return draw < 0.2 ? client.put(`row:${key}`, 'value') : client.get(`row:${key}`);
}

/** V8 compiles the servers' code only after many operations. */
async function warmUp({ connect }) {
  const client = connect();
  const endsAtMs = performance.now() + measuredMs;
  const work = async () => {
    while (performance.now() < endsAtMs) await operate(client);
  };
  await Promise.all(Array.from({ length: 8 }, work));
  await client.close();
}

/** Returns the servers' CPU time for each operation, with their background work, and the latencies. */
async function measure({ connect }, count) {
  const pids = descendantsOf(String(process.pid));
  const clients = [];
  while (clients.length < count) {
    clients.push(connect());
    await clients.at(-1).get('row:0');
  }
  await play(clients, measuredMs / 3);
  const beforeSeconds = usageOf(pids).cpuSeconds;
  const latenciesMs = await play(clients, measuredMs);
  const cpuMs = (1_000 * (usageOf(pids).cpuSeconds - beforeSeconds)) / latenciesMs.length;
  await Promise.all(clients.map((client) => client.close()));
  return [cpuMs, quantile(latenciesMs, 0.5), quantile(latenciesMs, 0.99)]
    .map((ms) => ms.toFixed(1))
    .join('; ');
}

/** No operation waits for an earlier one, so a slow system does not lower the load. */
async function play(clients, durationMs) {
  const latencies = [];
  const endsAtMs = performance.now() + durationMs;
  for (
    let dueAtMs = performance.now();
    dueAtMs < endsAtMs;
    dueAtMs -= (1_000 / rate) * Math.log(Math.random())
  ) {
    if (dueAtMs > performance.now()) await sleep(dueAtMs - performance.now());
    const beganAtMs = performance.now();
    const client = clients[Math.floor(clients.length * Math.random())];
    latencies.push(operate(client).then(() => performance.now() - beganAtMs));
  }
  return Promise.all(latencies);
}
