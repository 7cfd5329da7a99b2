/** Sends the same commands to the gateway and to Redis, on one connection of ioredis. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';

import { execute, openEmptyRedis, openRedis, type RedisTools, ttlMs } from './connections.js';
import {
  batches,
  collections,
  fewBytes,
  type Data,
  largeValue,
  listOf,
  smallValue,
  values,
} from './inputs.js';
import { type Feature, loadsOf, readAll } from './table.js';

type Context = RedisTools & Data;

/** A connection keeps the order of its commands, so their cost depends on how many are in flight. */
const depths = [1, 8, 64];

const limiter = `redis.call('set', KEYS[1], 0, 'PX', ARGV[2], 'NX')
  return { redis.call('incrby', KEYS[1], ARGV[1]), redis.call('pttl', KEYS[1]) }`;
const limiterSha = createHash('sha1').update(limiter).digest('hex');

const get = (c: Context, n: number) => c.redis.get(c.keyOf(n));
const set = (c: Context, n: number) => c.redis.set(c.keyOf(n), c.text);
const setsOf = (c: Context, n: number) => c.keysOf(n).map((key) => ['set', key, c.text]);
const memberOf = (c: Context, n: number) => `user:${n % c.count}`;

const hashes = onCollections('hset', (c, n) => [memberOf(c, n), c.text]);
const sets = onCollections('sadd', (c, n) => [memberOf(c, n)]);
const sortedSets = onCollections('zadd', (c, n) => [n, memberOf(c, n)]);
const lists = onCollections('rpush', (c) => [c.text]);

const features: Omit<Feature<RedisTools>, 'peer'>[] = [
  { name: 'GET', inputs: [smallValue], inFlight: depths, stored: 'text', kv: get },
  { name: 'GET', inputs: [largeValue], inFlight: [8], stored: 'text', kv: get },
  { name: 'SET', inputs: [smallValue], inFlight: depths, kv: set },
  { name: 'SET', inputs: [largeValue], inFlight: [8], kv: set },
  { name: 'INCR', inputs: [fewBytes], inFlight: depths, kv: (c, n) => c.redis.incr(c.keyOf(n)) },
  {
    name: 'mix with 90 % reads',
    inputs: [smallValue],
    inFlight: depths,
    stored: 'text',
    kv: (c, n) => (Math.random() < 0.9 ? get(c, n) : set(c, n)),
  },
  {
    name: 'session request',
    inputs: [smallValue],
    inFlight: depths,
    stored: 'text',
    async kv(c, n) {
      const key = c.keyOf(n);
      await c.redis.get(key);
      await (n % 5 === 0 ? c.redis.set(key, c.text, 'PX', ttlMs) : c.redis.pexpire(key, ttlMs));
    },
  },
  {
    name: "rate limiter's script",
    inputs: [fewBytes],
    inFlight: [8],
    prepare: (c) => c.redis.script('LOAD', limiter),
    kv: (c, n) => c.redis.evalsha(limiterSha, 1, c.keyOf(n), 1, ttlMs),
  },
  { name: 'MGET', inputs: batches, stored: 'text', kv: (c, n) => c.redis.mget(c.keysOf(n)) },
  { name: 'MSET', inputs: batches, kv: (c, n) => c.redis.mset(c.keysOf(n).flatMap((key) => [key, c.text])) },
  { name: 'DEL', inputs: batches, stored: 'text', deletes: true, kv: (c, n) => c.redis.del(c.keysOf(n)) },
  { name: 'MULTI', inputs: batches, kv: (c, n) => execute(c.redis.multi(setsOf(c, n))) },
  { name: 'pipeline of writes', inputs: batches, kv: (c, n) => execute(c.redis.pipeline(setsOf(c, n))) },
  {
    name: 'pipeline of reads',
    inputs: batches,
    stored: 'text',
    kv: (c, n) => execute(c.redis.pipeline(c.keysOf(n).map((key) => ['get', key]))),
  },
  {
    name: 'KEYS',
    inputs: batches,
    stored: 'text',
    kv: async (c, n) => readAll(await c.redis.keys(`${c.prefixOf(n)}*`), c.count),
  },
  { name: 'HGET', ...hashes, kv: (c, n) => c.redis.hget(c.keyOf(n), memberOf(c, n)) },
  { name: 'HGETALL', ...hashes, kv: (c, n) => c.redis.hgetall(c.keyOf(n)) },
  { name: 'HSET', ...hashes, kv: (c, n) => c.redis.hset(c.keyOf(n), memberOf(c, n), `value number ${n}`) },
  { name: 'SISMEMBER', ...sets, kv: (c, n) => c.redis.sismember(c.keyOf(n), memberOf(c, n)) },
  { name: 'ZREVRANGE of ten', ...sortedSets, kv: (c, n) => c.redis.zrevrange(c.keyOf(n), 0, 9) },
  { name: 'ZINCRBY', ...sortedSets, kv: (c, n) => c.redis.zincrby(c.keyOf(n), 1, memberOf(c, n)) },
  {
    name: 'LPUSH and LTRIM',
    ...lists,
    kv: (c, n) => execute(c.redis.multi().lpush(c.keyOf(n), c.text).ltrim(c.keyOf(n), 0, -2)),
  },
  {
    name: 'PUBLISH until it arrives',
    inputs: values,
    prepare: (c) => c.subscriber.subscribe(c.keyOf(0)),
    kv: (c) => Promise.all([once(c.subscriber, 'message'), c.redis.publish(c.keyOf(0), c.text)]),
  },
];

export const gatewayLoads = loadsOf({
  name: 'gateway',
  servers: 'nodes and gateway',
  open: openRedis,
  openPeer: openEmptyRedis,
  features: features.map((feature) => ({ ...feature, peer: feature.kv, preparePeer: feature.prepare })),
});

/** Returns the settings of a feature that has one collection for each group. */
function onCollections(command: string, wordsOf: (context: Context, member: number) => (string | number)[]) {
  const prepare = (c: Context): Promise<unknown> => {
    const words = listOf(c.count, (member) => wordsOf(c, member)).flat();
    return Promise.all(listOf(c.groups, (group) => c.redis.call(command, c.keyOf(group), ...words)));
  };
  return { inputs: collections, inFlight: [8], prepare };
}
