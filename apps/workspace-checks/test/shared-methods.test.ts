/** The client, the embedded store, their namespaces and their typed classes have one API. Each difference has its reason here. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { KvClient, Namespace } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { type KvStore, open } from '@kv/storage';
import { z } from 'zod';

import { methodsOf } from './methods-of.js';

let cluster: TestCluster;
let client: KvClient;
let store: KvStore;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
  client = cluster.client();
  store = await open(':memory:');
});
afterAll(() => Promise.all([cluster.stop(), store.close()]));

const classes = {
  client: () => client,
  namespace: () => client.namespace('tenant'),
  typedClient: () => client.typed(),
  store: () => store,
  storeNamespace: () => store.namespace('tenant'),
  typedStore: () => store.typed(),
};
type Class = keyof typeof classes;

const shared =
  'get getEntry has getMany getAtomic put delete touch update clear entries keys values watch transaction in';

const untyped: Class[] = ['client', 'namespace', 'store', 'storeNamespace'];
const ofCluster: Class[] = ['client', 'namespace', 'typedClient'];

const exceptions: { readonly methods: string; readonly only: Class[]; readonly reason: string }[] = [
  { methods: 'namespace typed', only: untyped, reason: 'The prefix is chosen first, and the type once.' },
  { methods: 'increment', only: untyped, reason: 'The store computes the sum, so no schema could check it.' },
  {
    methods: 'commit',
    only: untyped,
    reason: 'A typed transaction does the same, and keeps unknown fields.',
  },
  { methods: 'getMetadata', only: ofCluster, reason: 'It saves sending a value, and a store sends nothing.' },
  { methods: 'putMany deleteMany', only: ofCluster, reason: 'They pace requests. A store has batch.' },
  { methods: 'scan', only: ofCluster, reason: 'It saves merging the partitions, and a store has one order.' },
  { methods: 'mirror', only: ofCluster, reason: 'A store is in local memory already.' },
  {
    methods: 'lock tryLock watchLock',
    only: ['client', 'namespace'],
    reason: 'A lock has no value of a type, and a store has only one process.',
  },
  {
    methods: 'evictedPrefixes',
    only: ['client', 'namespace'],
    reason: 'Only nodes evict keys, and they do so by prefix and not by type.',
  },
  {
    methods: 'batch',
    only: ['store', 'storeNamespace', 'typedStore'],
    reason: 'It is atomic beyond the 1,024 keys to which a cluster limits a commit.',
  },
  {
    methods: 'view',
    only: ['store', 'storeNamespace'],
    reason: 'Nodes keep no snapshot for a client, and a view has the encodings of its store.',
  },
  {
    methods: 'close unref',
    only: ['client', 'store'],
    reason: 'These two own the connections or the files.',
  },
  { methods: 'backup snapshot stats', only: ['store'], reason: 'They concern all files of a store.' },
  { methods: 'holdKeys', only: ['client'], reason: 'A hold lets the commits of the whole client pass.' },
  { methods: 'ready health drained', only: ['client'], reason: 'They concern the connections.' },
  {
    methods: 'describe status vitals explain usage top export changeMembers',
    only: ['client'],
    reason: 'They serve tools that operate a whole cluster.',
  },
];

it.each(Object.keys(classes) as Class[])('%s has the shared methods, and only the listed others', (name) => {
  const own = exceptions.filter(({ only }) => only.includes(name)).map(({ methods }) => methods);
  expect(methodsOf(classes[name]())).toEqual([shared, ...own].join(' ').split(' ').sort());
});

/** These tests await every call, so an embedded store can stand in for a client. */
describe.each(['client', 'namespace', 'store', 'storeNamespace'] as const)('%s', (name) => {
  const Count = z.object({ count: z.number(), unit: z.string().default('kg') });
  let keys: Namespace;
  beforeAll(async () => {
    keys = classes[name]() as Namespace;
    await keys.put('a', '{"count":1}');
    await keys.put('b', '{"count":22}', { ttlMs: 600_000 });
    await keys.put('text', 'no JSON');
  });

  it('reads the entries of any iterable of keys atomically', async () => {
    const [a, b] = [await keys.getEntry('a'), await keys.getEntry('b')];
    const expected = [{ ...b, valueBytes: 12 }, undefined, { ...a, valueBytes: 11 }];
    const asked = ['b', 'absent', 'a'];
    for (const iterable of [asked, new Set(asked), asked.values()])
      expect(await keys.getAtomic(iterable)).toEqual(expected);
    expect(await keys.getAtomic([])).toEqual([]);
    await expect(async () => keys.getAtomic('ab')).rejects.toThrow(TypeError);
  });

  it('leaves out the values of an atomic read that the caller has already', async () => {
    const { version } = (await keys.getEntry('a'))!;
    const entries = await keys.getAtomic(['a', 'b', 'text'], { omitValues: [version, version, true] });
    expect(entries.map((entry) => entry!.value)).toEqual([undefined, '{"count":22}', undefined]);
    expect(entries.map((entry) => entry!.valueBytes)).toEqual([11, 12, 7]);
  });

  it('checks the values of a typed atomic read, and names the key that does not fit', async () => {
    const counts = keys.typed(Count);
    expect(await counts.getAtomic(['a'])).toMatchObject([{ value: { count: 1, unit: 'kg' } }]);
    await expect(async () => counts.getAtomic(['a', 'text', 'b'])).rejects.toMatchObject({
      code: 'invalid-argument',
      operation: 'getAtomic',
      key: 'text',
    });
  });

  it('ends an atomic read and an update with the reason of their signal', async () => {
    const signal = AbortSignal.abort(new Error('enough'));
    await expect(async () => keys.getAtomic(['a'], { signal })).rejects.toBe(signal.reason);
    await expect(keys.update('new', () => 'value', { signal })).rejects.toBe(signal.reason);
    expect(await keys.has('new')).toBe(false);
  });

  it('touches and clears typed values, only within their namespace and range', async () => {
    const counts = keys.namespace('count').typed(Count);
    for (const key of ['a', 'b', 'c']) await counts.put(key, { count: 1 });
    expect(await counts.touch('a', { ttlMs: 600_000 })).toBe(true);
    expect(await counts.touch('absent', { ttlMs: 600_000 })).toBe(false);
    expect((await counts.getEntry('a'))!.expiresAtMs).toBeDefined();
    await keys.put('count:d', 'of another type');
    expect(await counts.clear({ gt: 'a' })).toBe(3);
    expect(await counts.clear()).toBe(1);
    expect(await keys.has('a')).toBe(true);
  });
});

it('a client reads the keys of an async iterable atomically', async () => {
  const colors = client.namespace('color');
  await colors.put('red', '1');
  expect(await colors.getAtomic(colors.keys())).toMatchObject([{ value: '1' }]);
});
