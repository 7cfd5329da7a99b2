/**
 * The cost of the Redis gateway, on three nodes at durability `interval`. The first part compares ioredis through the gateway with
 * @kv/client at the same level. The second compares the gateway with Redis under redis-benchmark, if both programs are installed.
 *
 *     node benchmarks/redis/gateway.bench.mjs [turns, 9]
 *
 * @quick 1
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { KvClient } from '@kv/client';
import { findFreePorts, startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { inTurns, rateOf, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { startProgram, versionOf } from '../dist/peers/program.js';
import { startRedis } from '../dist/peers/redis-servers.js';

const [turns = 9] = process.argv.slice(2).map(Number);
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
const port = await findFreePorts(1);
const gatewayMain = fileURLToPath(new URL('../../apps/redis/dist/main.js', import.meta.url));
const stopGateway = await startProgram(process.execPath, {
  count: 1,
  argumentsOf: () => [gatewayMain, '--endpoints', cluster.endpoints.join(), '--port', String(port)],
  isReady: gatewayListens,
});
try {
  await besideClient();
  await besideRedis();
} finally {
  await stopGateway();
  await cluster.stop();
}

async function besideClient() {
  const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
  const redis = new Redis({ host: '127.0.0.1', port, enableAutoPipelining: true });
  const linearizable = { consistency: 'linearizable', previous: false };
  const pairs = {
    'SET ÷ put at linearizable': [
      (n) => redis.set(keyOf(n), value),
      (n) => client.put(keyOf(n), value, linearizable),
    ],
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
  const redisPort = redis.endpoints[0].split(':')[1];
  try {
    for (const options of [
      ['-n', 30_000],
      ['-n', 60_000, '-r', 10_000, '-P', 16],
    ]) {
      const results = await inTurns(
        [port, redisPort].map((each) => () => redisBenchmark(each, options)),
        Math.ceil(turns / 3),
      );
      for (const test of ['SET', 'GET', 'INCR']) {
        const rates = results.map((runs) => runs.map((run) => run[test]));
        printRatio(`redis-benchmark ${options.join(' ')}, ${test}, gateway ÷ Redis`, rates);
      }
    }
  } finally {
    await redis.stop();
  }
}

/** Returns the requests a second, by the name of each test. */
async function redisBenchmark(port, options) {
  const words = ['-h', '127.0.0.1', '-p', port, '-t', 'set,get,incr', '--csv', ...options].map(String);
  const { stdout } = await promisify(execFile)('redis-benchmark', words);
  return Object.fromEntries(
    [...stdout.matchAll(/^"(\w+)","([\d.]+)"/gm)].map(([, test, rate]) => [test, Number(rate)]),
  );
}

async function gatewayListens() {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
  return true;
}
