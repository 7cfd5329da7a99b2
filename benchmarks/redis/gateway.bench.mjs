/**
 * What the Redis gateway costs: ioredis through it beside @kv/client at the same level, and redis-benchmark through it beside Redis. Three
 * nodes at durability `interval`. The second part is left out where redis-server and redis-benchmark are not installed.
 *
 *     node benchmarks/redis/gateway.bench.mjs [turns, 9]
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { KvClient } from '@kv/client';
import { findFreePorts, startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { inTurns, peakOf, printRatio, temporaryDirectory } from '../shared/stage.mjs';

const [turns = 9] = process.argv.slice(2).map(Number);
const inFlight = 256;
const turnMs = 500;
/** On two cores V8 takes so long to compile the code of each operation. */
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
const gateway = await started(
  process.execPath,
  [gatewayMain, '--endpoints', cluster.endpoints.join(), '--port', port],
  /ready/,
);
try {
  await besideClient();
  await besideRedis();
} finally {
  gateway.kill();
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
      for (const side of sides) await peakOf(side, { inFlight, forMs: warmUpMs });
      const measurements = sides.map((side) => () => peakOf(side, { inFlight, forMs: turnMs }));
      printRatio(`ioredis ${title}, ${inFlight} in flight`, await inTurns(measurements, turns));
    }
  } finally {
    redis.disconnect();
    await client.close();
  }
}

async function besideRedis() {
  if (['redis-server', 'redis-benchmark'].some((program) => spawnSync(program, ['--version']).error)) {
    return console.log('redis-server and redis-benchmark are not installed');
  }
  const redisPort = await findFreePorts(1);
  const flags = [
    '--bind',
    '127.0.0.1',
    '--port',
    redisPort,
    '--appendonly',
    'yes',
    '--save',
    '',
    '--dir',
    temporaryDirectory(),
  ];
  const server = await started('redis-server', flags, /Ready to accept/);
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
    server.kill();
  }
}

/** Requests a second, by the name of each test. */
async function redisBenchmark(port, options) {
  const words = ['-h', '127.0.0.1', '-p', port, '-t', 'set,get,incr', '--csv', ...options].map(String);
  const { stdout } = await promisify(execFile)('redis-benchmark', words);
  return Object.fromEntries(
    [...stdout.matchAll(/^"(\w+)","([\d.]+)"/gm)].map(([, test, rate]) => [test, Number(rate)]),
  );
}

async function started(program, words, ready) {
  const child = spawn(program, words.map(String), { stdio: ['ignore', 'pipe', 'inherit'] });
  process.on('exit', () => child.kill());
  const listens = new Promise((resolve) =>
    child.stdout.on('data', (text) => ready.test(String(text)) && resolve(true)),
  );
  if ((await Promise.race([listens, once(child, 'exit')])) !== true) throw new Error(`${program} has ended`);
  return child;
}
