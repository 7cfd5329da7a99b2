import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { expect, test } from '@jest/globals';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import Redlock from 'redlock';

import { createStage, type Scene, until } from './stage.js';

const stage = createStage();

function ioredis({ gateway }: Scene, options: { db?: number; protocol?: 2 | 3 } = {}): Redis {
  const client = new Redis({ host: '127.0.0.1', port: gateway.port, ...options });
  stage.atEnd(() => client.disconnect());
  return client;
}

async function nodeRedis({ gateway }: Scene, RESP: 2 | 3 = 3) {
  const client = await createClient({
    url: `redis://127.0.0.1:${gateway.port}`,
    RESP,
    name: 'test',
  }).connect();
  stage.atEnd(() => client.destroy());
  return client;
}

test.each([2, 3] as const)(
  'ioredis and node-redis subscribe at another gateway, in RESP%d',
  async (protocol) => {
    const [here, there] = await Promise.all([stage.scene(), stage.scene()]);
    const [first, second] = [ioredis(there, { protocol }), await nodeRedis(there, protocol)];
    const heard: string[] = [];
    for (const event of ['message', 'pmessage', 'smessage'])
      first.on(event, (...words) => heard.push(words.join()));
    const listener = (message: string, channel: string) => heard.push(`${channel}: ${message}`);
    await Promise.all([first.subscribe('news'), first.psubscribe('n*'), first.ssubscribe('shard')]);
    await Promise.all([
      second.subscribe('news', listener),
      second.pSubscribe('n*', listener),
      second.sSubscribe('shard', listener),
    ]);

    const publisher = ioredis(here, { protocol });
    expect([await publisher.publish('news', 'grüße'), await publisher.spublish('shard', 'hi')]).toEqual([
      4, 2,
    ]);

    await until(() => heard.length === 6);
    expect(heard.sort()).toEqual([
      'n*,news,grüße',
      'news,grüße',
      'news: grüße',
      'news: grüße',
      'shard,hi',
      'shard: hi',
    ]);
    await Promise.all([second.unsubscribe(), second.pUnsubscribe(), second.sUnsubscribe()]);
    expect([await second.get('absent'), await first.quit()]).toEqual([null, 'OK']);
  },
);

test.each([2, 3] as const)('ioredis shares keys and values with @kv/client, in RESP%d', async (protocol) => {
  const redis = ioredis(await stage.scene(), { protocol });
  const kv = stage.kv();
  await kv.put('from:kv', 'grüße', { ttlMs: 600_000 });

  expect(await redis.get('from:kv')).toBe('grüße');
  expect(await redis.ttl('from:kv')).toBeGreaterThan(300);
  expect(await redis.multi().set('n', 1).incrby('n', 4).expire('n', 600).exec()).toEqual([
    [null, 'OK'],
    [null, 5],
    [null, 1],
  ]);
  expect(await kv.increment('n')).toBe(6);
  expect((await kv.getEntry('n'))?.expiresAtMs).toBeGreaterThan(stage.nowMs());
  expect((await redis.scanStream({ match: 'from:*' }).toArray()).flat()).toEqual(['from:kv']);
  expect(await redis.quit()).toBe('OK');
});

test('ioredis cannot go on in database 0 when it has asked for one that does not exist', async () => {
  const redis = ioredis(await stage.scene(), { db: 16 }).on('error', () => undefined);

  await expect(redis.set('k', 'meant for database 16')).rejects.toThrow(/^REFUSED .*SELECT/);
  await redis.select(0);
  expect(await redis.get('k')).toBeNull();
});

test.each([2, 3] as const)(
  'node-redis notices a changed key that it watches, in RESP%d',
  async (protocol) => {
    const redis = await nodeRedis(await stage.scene(), protocol);
    await redis.set('balance', '10');

    await redis.watch('balance');
    await stage.kv().put('balance', '20');
    await expect(redis.multi().set('balance', '11').exec()).rejects.toThrow(/watched keys/);

    await redis.watch('balance');
    expect(await redis.multi().set('balance', '21').get('balance').exec()).toEqual(['OK', '21']);
    expect(await redis.clientGetName()).toBe('test');
  },
);

test('connect-redis keeps the sessions of express', async () => {
  const store = new RedisStore({ client: await nodeRedis(await stage.scene()) });
  const server = express()
    .use(session({ store, secret: 'test', resave: false, saveUninitialized: false }))
    .get('/', (request, response) => {
      const data = request.session as { visits?: number };
      response.json((data.visits = (data.visits ?? 0) + 1));
    })
    .listen(0, '127.0.0.1');
  stage.atEnd(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const first = await fetch(url);
  const visit = async () =>
    (await fetch(url, { headers: { cookie: first.headers.get('set-cookie')! } })).json();

  expect([await first.json(), await visit(), await visit()]).toEqual([1, 2, 3]);
  expect(await store.length()).toBe(1);
  await store.clear();
  expect(await visit()).toBe(1);
});

test('rate-limiter-flexible admits exactly its points, also through two gateways', async () => {
  const options = { points: 25, duration: 600 };
  const limiters = [
    new RateLimiterRedis({ ...options, storeClient: ioredis(await stage.scene()) }),
    new RateLimiterRedis({
      ...options,
      storeClient: await nodeRedis(await stage.scene()),
      useRedisPackage: true,
    }),
  ];

  const results = await Promise.allSettled(
    Array.from({ length: 80 }, (_, index) => limiters[index % 2]!.consume('ada')),
  );

  expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(25);
  expect(await limiters[0]!.get('ada')).toMatchObject({ consumedPoints: 80, remainingPoints: 0 });
  expect(await limiters[1]!.delete('ada')).toBe(true);
});

test('redlock lets one holder in at a time', async () => {
  const scenes = await Promise.all([stage.scene(), stage.scene()]);
  const work = async (index: number): Promise<void> => {
    const redis = ioredis(scenes[index % 2]!);
    const redlock = new Redlock([redis as never], { retryCount: -1, retryDelay: 10, retryJitter: 10 });
    for (let round = 0; round < 3; round += 1) {
      const lock = await (await redlock.lock('lock:total', 60_000)).extend(60_000);
      await redis.set('total', Number(await redis.get('total')) + 1);
      await lock.unlock();
    }
  };

  await Promise.all([0, 1, 2, 3].map(work));

  expect(await stage.kv().get('total')).toBe('12');
  expect(await stage.kv().has('lock:total')).toBe(false);
});
