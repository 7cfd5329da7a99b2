/**
 * The cost of the Redis gateway, on three nodes at durability `interval`. The first part compares ioredis through the gateway with
 * @kv/client at the same level. The second compares the gateway with Redis under redis-benchmark, if both programs are installed. The third
 * measures commits. The fourth has 50 connections contend for keys, and the word `contention` runs only
 * that part.
 *
 *     node benchmarks/redis/gateway.bench.mjs [turns, 9] [contention]
 *
 * @quick 1
 */
import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { inTurns, rateOf, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { versionOf } from '../dist/peers/program.js';
import { startRedis } from '../dist/peers/redis-servers.js';
import { contention } from './contention.mjs';
import { pipelined, redisBenchmark, startGateway } from './programs.mjs';

const turns = Number(process.argv[2] ?? 9);
const isOnlyContention = process.argv[3] === 'contention';
const inFlight = 256;
const turnMs = 500;
/** On two cores V8 needs this long to compile the code of each operation. */
const warmUpMs = 5_000;
const value = 'v'.repeat(100);
const keyOf = (number) => `key:${number % 10_000}`;
const counterOf = (number) => `counter:${number % 10_000}`;

const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  durability: 'interval',
});
const { port, stop: stopGateway } = await startGateway(`${import.meta.dirname}/../..`, cluster.endpoints);
try {
  if (!isOnlyContention) {
    await besideClient();
    await besideRedis();
    await commits();
  }
  await contention(port, turns);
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
    'GET ÷ get at quorum': [(n) => redis.get(keyOf(n)), (n) => client.get(keyOf(n))],
    'INCR ÷ increment': [(n) => redis.incr(counterOf(n)), (n) => client.increment(counterOf(n))],
  };
  try {
    for (const [title, sides] of Object.entries(pairs)) {
      for (const side of sides) await rateOf(side, { inFlight, forMs: warmUpMs });
      const measurements = sides.map((side) => () => rateOf(side, { inFlight, forMs: turnMs }));
      printRatio(`ioredis ${title}, ${inFlight} in flight`, await inTurns(measurements, turns));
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
  const redis = await startRedis('interval', 0);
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
    const results = await inTurns(
      [port, otherPort].map((each) => () => redisBenchmark(each, ['-t', 'set,get,incr', ...options])),
      runs,
    );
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
      const sides = [command, (n) => redis.set(keyOf(n), value)];
      const measurements = sides.map((side) => () => rateOf(side, { inFlight: 1, forMs: turnMs / 2 }));
      printRatio(`${title} ÷ SET, one in flight`, await inTurns(measurements, turns));
    }
  } finally {
    redis.disconnect();
  }
}
