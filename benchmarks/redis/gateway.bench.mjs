/**
 * The cost of the Redis gateway, on three nodes with default settings.
 *
 *     node benchmarks/redis/gateway.bench.mjs [turns, 9] [client] [redis] [commits] [contention]
 *
 * The words choose parts, and all of them run by default. `client` compares ioredis through the gateway with @kv/client. `redis` compares
 * the gateway under redis-benchmark with one Redis that syncs every write, in a third of the turns. `commits` measures commands on two keys.
 * In `contention`, 50 connections contend for keys.
 *
 * @quick 1
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { compareRates, inTurns, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { versionOf } from '../dist/peers/program.js';
import { startRedis } from '../dist/peers/redis-servers.js';
import { contention } from './contention.mjs';
import { pipelined, redisBenchmark, startGateway } from './programs.mjs';

const turns = Number(process.argv[2] ?? 9);
const chosenParts = process.argv.slice(3);
const inFlight = 256;
const turnMs = 500;
const value = 'v'.repeat(100);
const keyOf = (number) => `key:${number % 10_000}`;
const counterOf = (number) => `counter:${number % 10_000}`;

const parts = {
  client: besideClient,
  redis: besideRedis,
  commits,
  contention: () => contention(port, turns),
};
if (chosenParts.some((name) => !Object.hasOwn(parts, name))) {
  console.error(`usage: gateway.bench.mjs [turns] [${Object.keys(parts).join('] [')}]`);
  process.exit(2);
}

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const { port, stop: stopGateway } = await startGateway(`${import.meta.dirname}/../..`, cluster.endpoints);
try {
  for (const [name, part] of Object.entries(parts)) {
    if (chosenParts.length === 0 || chosenParts.includes(name)) await part();
  }
} finally {
  await stopGateway();
  await cluster.stop();
}

async function besideClient() {
  const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
  const redis = new Redis({ host: '127.0.0.1', port, enableAutoPipelining: true });
  const options = { previous: false };
  const pairs = {
    'SET ÷ put': [(n) => redis.set(keyOf(n), value), (n) => client.put(keyOf(n), value, options)],
    'GET ÷ get': [(n) => redis.get(keyOf(n)), (n) => client.get(keyOf(n))],
    'INCR ÷ increment': [(n) => redis.incr(counterOf(n)), (n) => client.increment(counterOf(n))],
  };
  try {
    for (const [title, operations] of Object.entries(pairs)) {
      const sides = operations.map((operation) => ({ operation, inFlight }));
      await compareRates(`ioredis ${title}, ${inFlight} in flight`, sides, turns, turnMs);
    }
  } finally {
    redis.disconnect();
    await client.close();
  }
}

async function besideRedis() {
  if (['redis-server', 'redis-benchmark'].some((program) => versionOf(program) === undefined)) {
    return console.log('redis-server and redis-benchmark are not installed');
  }
  const redis = await startRedis('always', 0);
  try {
    await compareServers(redis.endpoints[0].split(':')[1], Math.ceil(turns / 3));
  } finally {
    await redis.stop();
  }
}

async function compareServers(otherPort, runs) {
  for (const options of [
    ['-n', 30_000],
    ['-n', 60_000, ...pipelined],
  ]) {
    const sides = [port, otherPort].map(
      (each) => () => redisBenchmark(each, ['-t', 'set,get,incr', ...options]),
    );
    // The first turn only warms both servers up.
    await inTurns(sides, 1);
    const results = await inTurns(sides, runs);
    for (const test of ['SET', 'GET', 'INCR']) {
      const rates = results.map((all) => all.map((run) => run[test]));
      printRatio(`redis-benchmark ${options.join(' ')}, ${test}, gateway ÷ Redis`, rates);
    }
  }
}

/** Compares each command with a SET, one in flight. */
async function commits() {
  const redis = new Redis({ host: '127.0.0.1', port });
  const transfer = "redis.call('decr', KEYS[1]) return redis.call('incr', KEYS[2])";
  const commands = {
    'MSET of 2 keys': (n) => redis.mset(keyOf(n), value, keyOf(n + 5000), value),
    'script on 2 keys': (n) => redis.eval(transfer, 2, counterOf(n), counterOf(n + 5000)),
  };
  try {
    for (const [title, command] of Object.entries(commands)) {
      const operations = [command, (n) => redis.set(keyOf(n), value)];
      const sides = operations.map((operation) => ({ operation, inFlight: 1 }));
      await compareRates(`${title} ÷ SET, one in flight`, sides, turns, turnMs / 2);
    }
  } finally {
    redis.disconnect();
  }
}
