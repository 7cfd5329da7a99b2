import { afterAll, describe, expect, it, jest } from '@jest/globals';
import type { AnyStore } from '@kv/arguments';
import { testCluster } from '@kv/simulator';
import { open } from '@kv/storage';
import { createManualClock } from '@kv/testing';
import { createStorage } from 'unstorage';

import { kvDriver } from '../src/index.js';

const embedded = await open(':memory:');
const cluster = await testCluster({ nodes: 3, time: 'ticking' });

afterAll(async () => {
  await embedded.close();
  await cluster.stop();
});

describe.each([
  ['an embedded store', embedded],
  ['a cluster', cluster.client()],
  ['an embedded store of bytes', await open(':memory:', { keyEncoding: 'binary', valueEncoding: 'binary' })],
])('unstorage over %s', (_name, store) => {
  const storage = createStorage({ driver: kvDriver(store) });

  it('keeps what can be JSON, and bytes', async () => {
    const items = { text: 'a', number: 1, object: { b: [true, null] }, 'a:b': 'c' };
    for (const [key, value] of Object.entries(items)) await storage.setItem(key, value);
    for (const [key, value] of Object.entries(items)) expect(await storage.getItem(key)).toEqual(value);
    expect(await storage.getItems(['text', 'none'])).toEqual([
      { key: 'text', value: 'a' },
      { key: 'none', value: null },
    ]);
    await storage.setItemRaw('raw', Uint8Array.of(0, 255));
    expect([...(await storage.getItemRaw<Uint8Array>('raw'))!]).toEqual([0, 255]);
  });

  it('keeps keys over 1 KiB, and lists them below their base', async () => {
    const keys = ['1', '2'].map((end) => `pages:${'é'.repeat(600)}${end}`);
    for (const [index, key] of keys.entries()) await storage.setItem(key, index);
    expect((await storage.getKeys('pages')).sort()).toEqual(keys);
    await storage.removeItem(keys[0]!);
    expect([await storage.hasItem(keys[0]!), await storage.getItem(keys[1]!)]).toEqual([false, 1]);
  });

  it('lists, removes and clears, and leaves alone what others put', async () => {
    await store.put('other', 'mine');
    await storage.clear();
    for (const key of ['users:1', 'users:2', 'usersettings', 'z']) await storage.setItem(key, key);
    expect((await storage.getKeys()).sort()).toEqual(['users:1', 'users:2', 'usersettings', 'z']);
    expect((await storage.getKeys('users')).sort()).toEqual(['users:1', 'users:2']);
    await storage.removeItem('z');
    expect([await storage.hasItem('z'), await storage.hasItem('users:1')]).toEqual([false, true]);
    await storage.clear();
    expect(await storage.getKeys()).toEqual([]);
    expect(await Promise.resolve(store.has('other'))).toBe(true);
  });
});

it('a time to live is given in seconds, as to other drivers', async () => {
  const clock = createManualClock({ nowMs: 1_750_000_000_000 });
  const storage = createStorage({ driver: kvDriver(await open(':memory:', {}, { clock })) });
  await storage.setItem('short', 1, { ttl: 0.5 });
  await storage.setItem('long', 1, { ttl: 10 });
  await storage.setItem('ever', 1, { ttl: 0 });
  clock.advance(500);
  expect((await storage.getKeys()).sort()).toEqual(['ever', 'long']);
  clock.advance(9_500);
  expect(await storage.getKeys()).toEqual(['ever']);
});

it('the driver clears nothing for a base that is no text', async () => {
  await expect(kvDriver(embedded).clear([] as never)).rejects.toThrow('base: a string is needed');
});

it('a long key stays where it is in a store that allows it', async () => {
  const store = await open(':memory:', { keyBytesMax: 4_096 });
  const key = 'k'.repeat(2_000);
  await store.put(`storage:${key}`, '1');
  expect(await createStorage({ driver: kvDriver(store) }).getItem(key)).toBe(1);
});

it('writes do not fetch the items that they replace', async () => {
  const client: AnyStore = cluster.client();
  const writes = [jest.spyOn(client, 'put'), jest.spyOn(client, 'delete')];
  const storage = createStorage({ driver: kvDriver(client) });
  await storage.setItem('replaced', 1);
  await storage.removeItem('replaced');
  const results = await Promise.all(writes.map(({ mock }) => mock.results[0]!.value));
  expect(results).toMatchObject(Array(2).fill({ previous: expect.any(Symbol) }));
});

it.each([
  [{ prefix: 7 }, 'prefix'],
  [{ prefix: '\ud800' }, 'surrogate'],
  [{ onWatchError: 'log' }, 'onWatchError'],
  [{ ttl: 60 }, 'no such option'],
])('a new driver refuses %p', (options, message) => {
  expect(() => kvDriver(embedded, options as object)).toThrow(message);
});
