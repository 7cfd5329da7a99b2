/**
 * The hit rate of a full cache beside Redis with `allkeys-lru` and as many keys in memory. Both get the same Zipf keys at the same
 * time, and a miss is followed by a put. The first half of the requests warms them up.
 *
 *     node benchmarks/eviction/hits.bench.mjs [--limit-mib 64] [--bytes 1000] [--keys 500000] [--requests 2000000] [--in-flight 64]
 *
 * @needs redis-server
 * @quick --limit-mib 8 --keys 50000 --requests 40000
 */
import { parseArgs } from 'node:util';

import { findFreePorts } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { closedLoop, print } from '../dist/harness/index.js';
import { createUniform } from '../dist/load/random.js';
import { createZipf } from '../dist/load/zipf.js';
import { startProgram } from '../dist/peers/program.js';
import { cacheKey, startFullCache } from './full-cache.mjs';

const defaults = { 'limit-mib': 64, bytes: 1_000, keys: 500_000, requests: 2_000_000, 'in-flight': 64 };
const { values } = parseArgs({
  options: Object.fromEntries(Object.keys(defaults).map((name) => [name, { type: 'string' }])),
});
const option = (name) => Number(values[name] ?? defaults[name]);
const value = 'v'.repeat(option('bytes'));

const { client, statuses, stop } = await startFullCache({ limitMib: option('limit-mib'), value });
const { redis, stopRedis } = await startRedis();
const systems = [
  {
    name: 'kv',
    get: (key) => client.get(key),
    put: (key) => client.put(key, value, { previous: false }),
    keys: async () => (await statuses())[0].keys,
  },
  {
    name: 'Redis',
    get: (key) => redis.get(key),
    put: (key) => redis.set(key, value),
    keys: () => redis.dbsize(),
  },
];
const draw = createZipf(createUniform(1), option('keys'));
const requests = option('requests') / 2;

// Redis is sized while the cache warms up, because the cache holds more keys in the moment when it begins to evict.
await run(systems.slice(0, 1), requests / 4);
await limitRedisTo(await systems[0].keys());
await run(systems, requests);
const hits = await run(systems, requests);
for (const [index, { name, keys }] of systems.entries())
  print(
    `${name}: ${((100 * hits[index]) / requests).toFixed(1)} % hits, with ${await keys()} keys in memory`,
  );
redis.disconnect();
await Promise.all([stop(), stopRedis()]);

/** Returns the hits of each system. */
async function run(asked, count) {
  const hits = asked.map(() => 0);
  const request = (key) =>
    asked.map(async ({ get, put }, index) => {
      if (await get(key)) hits[index] += 1;
      else await put(key);
    });
  await closedLoop(
    () => Promise.all(request(cacheKey('z', draw()))),
    option('in-flight'),
    (started) => started < count,
  );
  return hits;
}

async function startRedis() {
  const port = await findFreePorts(1);
  const redis = new Redis({ host: '127.0.0.1', port, lazyConnect: true, retryStrategy: () => null });
  redis.on('error', () => undefined);
  const stopRedis = await startProgram('redis-server', {
    count: 1,
    argumentsOf: (_, directory) => [
      ...['--port', String(port), '--bind', '127.0.0.1', '--dir', directory, '--save', ''],
      ...['--maxmemory-policy', 'allkeys-lru'],
    ],
    isReady: () => redis.connect().then(() => true),
  });
  return { redis, stopRedis };
}

/** Fills Redis with this many keys, and makes the memory that they take its limit. */
async function limitRedisTo(keys) {
  await closedLoop(
    (number) => redis.set(cacheKey('f', number), value),
    option('in-flight'),
    (started) => started < keys,
  );
  const [, usedBytes] = /used_memory:(\d+)/.exec(await redis.info('memory'));
  await redis.config('SET', 'maxmemory', usedBytes);
}
