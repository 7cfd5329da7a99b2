/**
 * Commands on large collections through the Redis gateway, on three nodes at the default durability. The hashes have 190 bytes for each
 * field, and the sorted set has 100,000 members.
 *
 *     node benchmarks/redis/collections.bench.mjs [turns, 5]
 *
 * @quick 1
 */
import { startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { inTurns, printRatio, rateOf, temporaryDirectory } from '../dist/harness/index.js';
import { startGateway } from './programs.mjs';

const turns = Number(process.argv[2] ?? 5);
const turnMs = 600;
const players = 100_000;
const tagsOf = (number) => String(number).padEnd(170, 'x');
const playerOf = (number) => `player:${(7_919 * number) % players}`;

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const gateway = await startGateway(`${import.meta.dirname}/../..`, cluster.endpoints);
const redis = new Redis({ host: '127.0.0.1', port: gateway.port });
try {
  const get = load(() => redis.get('small'));
  const set = load((n) => redis.set('small', tagsOf(n)));
  await inTurns([set, get], 2);
  for (const size of [500, 5_000, 15_000, 40_000]) {
    const key = `pages:${size}`;
    await fill('hset', key, size, (n) => [`/shop/${n}`, tagsOf(n)]);
    const hget = load((n) => redis.hget(key, `/shop/${n % size}`));
    const hset = load((n) => redis.hset(key, `/shop/${n % size}`, tagsOf(-n)));
    printRatio(`HGET on ${size} fields ÷ GET`, await inTurns([hget, get], turns));
    printRatio(`HSET on ${size} fields ÷ SET`, await inTurns([hset, set], turns));
  }
  await fill('zadd', 'ranking', players, (n) => [n, playerOf(n)]);
  const zrank = load((n) => redis.zrank('ranking', playerOf(n)));
  const zincrby = (n) => redis.zincrby('ranking', 1, playerOf(997 * n));
  printRatio('ZRANK ÷ GET', await inTurns([zrank, get], turns));
  printRatio('ZINCRBY by 50 callers ÷ by one', await inTurns([load(zincrby, 50), load(zincrby)], turns));
} finally {
  redis.disconnect();
  await gateway.stop();
  await cluster.stop();
}

function load(command, inFlight = 1) {
  return () => rateOf(command, { inFlight, forMs: turnMs });
}

async function fill(command, key, size, wordsOf) {
  const rows = Array.from({ length: size }, (_, number) => wordsOf(number));
  while (rows.length > 0) await redis[command](key, rows.splice(0, 10_000).flat());
}
