/** Compares `@kv/client` with the commands that do the same on Redis. */
import { once } from 'node:events';

import { execute, getJson, openClient, openEmptyRedis, type RedisTools, ttlMs } from './connections.js';
import { batches, fewBytes, type Data, documents, listOf, orderSchema, values } from './inputs.js';
import { loadsOf, readAll } from './table.js';

const unlock = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

export const clientLoads = loadsOf({
  name: 'client',
  servers: 'nodes',
  open: openClient,
  openPeer: openEmptyRedis,
  features: [
    {
      name: 'get',
      inputs: values,
      inFlight: [8],
      stored: 'text',
      kv: (c, n) => c.client.get(c.keyOf(n)),
      peer: (c, n) => c.redis.get(c.keyOf(n)),
    },
    {
      name: 'put',
      inputs: values,
      inFlight: [8],
      kv: (c, n) => c.client.put(c.keyOf(n), c.text),
      peer: (c, n) => c.redis.set(c.keyOf(n), c.text),
    },
    {
      name: 'touch',
      inputs: values,
      inFlight: [8],
      stored: 'text',
      kv: (c, n) => c.client.touch(c.keyOf(n), { ttlMs }),
      peer: (c, n) => c.redis.pexpire(c.keyOf(n), ttlMs),
    },
    {
      name: 'increment',
      inputs: [fewBytes],
      inFlight: [8],
      kv: (c, n) => c.client.increment(c.keyOf(n)),
      peer: (c, n) => c.redis.incr(c.keyOf(n)),
    },
    {
      name: 'lock and release',
      inputs: [fewBytes],
      inFlight: [8],
      kv: async (c, n) => (await c.client.lock(c.keyOf(n), { ttlMs })).release(),
      async peer(c, n) {
        await c.redis.set(c.keyOf(n), n, 'PX', ttlMs, 'NX');
        await c.redis.eval(unlock, 1, c.keyOf(n), n);
      },
    },
    {
      name: 'JSON get',
      inputs: documents,
      inFlight: [8],
      stored: 'order',
      kv: (c, n) => c.json.get(c.keyOf(n)),
      peer: (c, n) => getJson(c.redis, c.keyOf(n)),
    },
    {
      name: 'JSON put',
      inputs: documents,
      inFlight: [8],
      kv: (c, n) => c.json.put(c.keyOf(n), c.order),
      peer: (c, n) => c.redis.set(c.keyOf(n), JSON.stringify(c.order)),
    },
    {
      name: 'typed get',
      inputs: documents,
      inFlight: [8],
      stored: 'order',
      kv: (c, n) => c.orders.get(c.keyOf(n)),
      peer: async (c, n) => orderSchema.parse(await getJson(c.redis, c.keyOf(n))),
    },
    {
      name: 'typed put',
      inputs: documents,
      inFlight: [8],
      kv: (c, n) => c.orders.put(c.keyOf(n), c.order),
      peer: (c, n) => c.redis.set(c.keyOf(n), JSON.stringify(orderSchema.parse(c.order))),
    },
    {
      name: 'update',
      inputs: values,
      stored: 'text',
      kv: (c, n) => c.client.update(c.keyOf(n), (text) => changed(text!, n)),
      peer: (c, n) => changeWatched(c, [c.keyOf(n)], n),
    },
    {
      name: 'transaction',
      inputs: batches,
      stored: 'text',
      kv: (c, n) =>
        c.client.transaction(async (tx) => {
          const change = async (key: string) => tx.put(key, changed((await tx.get(key))!, n));
          await Promise.all(c.keysOf(n).map(change));
        }),
      peer: (c, n) => changeWatched(c, c.keysOf(n), n),
    },
    {
      name: 'getMany',
      inputs: batches,
      stored: 'text',
      kv: (c, n) => c.client.getMany(c.keysOf(n)),
      peer: (c, n) => c.redis.mget(c.keysOf(n)),
    },
    {
      name: 'putMany',
      inputs: batches,
      kv: (c, n) => c.client.putMany(c.keysOf(n).map((key) => [key, c.text] as const)),
      peer: (c, n) => c.redis.mset(c.keysOf(n).flatMap((key) => [key, c.text])),
    },
    {
      name: 'range',
      inputs: batches,
      stored: 'text',
      kv: (c, n) => readAll(c.client.entries({ prefix: c.prefixOf(n) }), c.count),
      preparePeer: indexKeys,
      peer: async (c, n) => c.redis.mget(await c.redis.zrangebylex(c.prefixOf(n), '-', '+')),
    },
    {
      name: 'clear',
      inputs: batches,
      stored: 'text',
      deletes: true,
      kv: (c, n) => c.client.clear({ prefix: c.prefixOf(n) }),
      preparePeer: indexKeys,
      peer: async (c, n) => c.redis.del(await c.redis.zrangebylex(c.prefixOf(n), '-', '+')),
    },
    {
      name: 'start of a mirror',
      inputs: batches,
      stored: 'text',
      kv: async (c, n) => (await c.client.mirror({ prefix: c.prefixOf(n) })).close(),
      async peer(c, n) {
        await c.subscriber.subscribe(c.prefixOf(n));
        await c.redis.mget(c.keysOf(n));
        await c.subscriber.unsubscribe();
      },
    },
    {
      name: 'put until a mirror has it',
      inputs: values,
      async prepare(c) {
        const mirror = await c.client.mirror({ prefix: c.prefixOf(0) });
        mirror.onChange(({ type }) => c.events.emit(type));
      },
      kv: (c) => Promise.all([once(c.events, 'put'), c.client.put(c.keyOf(0), c.text)]),
      preparePeer: (c) => c.subscriber.subscribe(c.keyOf(0)),
      peer: (c) =>
        Promise.all([
          once(c.subscriber, 'message'),
          execute(c.redis.multi().set(c.keyOf(0), c.text).publish(c.keyOf(0), c.text)),
        ]),
    },
  ],
});

/** Returns another text of the same length. */
function changed(text: string, number: number): string {
  return String(number) + text.slice(String(number).length);
}

async function changeWatched({ redis }: RedisTools, keys: string[], number: number): Promise<void> {
  const [, texts] = await Promise.all([redis.watch(keys), redis.mget(keys)]);
  await execute(redis.multi().mset(keys.flatMap((key, index) => [key, changed(texts[index]!, number)])));
}

/** Redis has no ranges of keys, so an application keeps their names in a sorted set. */
function indexKeys({ redis, groups, keysOf, prefixOf }: RedisTools & Data): Promise<unknown> {
  const index = (group: number) => redis.zadd(prefixOf(group), ...keysOf(group).flatMap((key) => [0, key]));
  return Promise.all(listOf(groups, index));
}
