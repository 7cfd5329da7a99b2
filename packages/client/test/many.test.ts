import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { isKvError, KvClient } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';
import { rejectedResults } from './rejected-results.js';

const keys = Array.from({ length: 10 }, (_, index) => `k${index}`);

describe('getMany, putMany and deleteMany', () => {
  it('return one result for each key, in order', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], {}, cluster.ports);
    const written = await cluster.settle(client.putMany(keys.map((key) => [key, `v ${key}`] as const)));
    expect(written.map((result) => isKvError(result))).toEqual(keys.map(() => false));
    const read = await cluster.settle(client.getMany([...keys, 'absent']));
    expect(read).toEqual([...keys.map((key) => `v ${key}`), undefined]);
    const removed = await cluster.settle(client.deleteMany(keys));
    expect(removed.map((result) => isKvError(result) || result.previous)).toEqual(read.slice(0, 10));
    expect(await cluster.settle(client.getMany([]))).toEqual([]);
  });

  it('accept any iterable or async iterable', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    const stored = (entries: Parameters<typeof client.putMany>[0]) => cluster.settle(client.putMany(entries));
    function* generated() {
      yield ['generated', '2'] as const;
    }
    async function* later() {
      yield await Promise.resolve({ key: 'later', value: '3' });
      yield { key: 'latest', value: '4' };
    }
    expect(await stored(new Map([['mapped', '1']]))).toHaveLength(1);
    expect(await stored(generated())).toHaveLength(1);
    expect(await stored(later())).toHaveLength(2);
    const names = ['mapped', 'generated', 'later', 'latest', 'absent'];
    const found = ['1', '2', '3', '4', undefined];
    expect(await cluster.settle(client.getMany(new Set(names)))).toEqual(found);
    expect(await cluster.settle(client.getMany(names.values()))).toEqual(found);
    expect(await cluster.settle(client.deleteMany(new Map([['mapped', '']]).keys()))).toHaveLength(1);
    expect(cluster.stored.has('mapped')).toBe(false);
    expect(await stored([])).toEqual([]);
  });

  it.each([
    ['an object', { a: '1' }, /iterable.*Object\.entries/],
    ['one key', 'user:1', /iterable.*not string/],
    ['bytes', Uint8Array.of(1), /iterable/],
    ['nothing', undefined, /iterable.*not undefined/],
    ['null', null, /iterable/],
    ['a promise', Promise.resolve([]), /iterable/],
  ])('reject %s with a TypeError before they send anything', async (_, given, message) => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    for (const method of ['putMany', 'getMany', 'deleteMany'] as const) {
      const refused: unknown = await client[method](given as never).catch((error: unknown) => error);
      expect(refused).toBeInstanceOf(TypeError);
      expect(refused).toMatchObject({ message: expect.stringMatching(message) });
    }
    expect(cluster.calls).toEqual([]);
  });

  it.each([[new Set(['ab'])], [[['k']]], [[['k', 'v', { ttlMs: 5 }]]], [[null]], [[5]]])(
    'reject the malformed entries %p',
    async (entries) => {
      const cluster = createFakeCluster();
      const client = new KvClient('a:1', {}, cluster.ports);
      const stored = cluster.settle(client.putMany(entries as never));
      await expect(stored).rejects.toThrow(/^entries: each is \[key, value\]/);
      expect(cluster.stored.size).toBe(0);
    },
  );

  it('give each entry its own lifetime, and reject a misspelt option', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    const nowMs = cluster.nowMs();
    const entries = [
      { key: 'a', value: 'v', ttlMs: 5 },
      { key: 'b', value: 'v', expiresAtMs: nowMs + 70 },
      { key: 'd', value: 'v' },
      ['e', 'v'] as const,
      { key: 'f', value: 'v', ttl: 5 },
    ];
    const results = await rejectedResults(cluster.settle(client.putMany(entries, { ttlMs: 900 })));
    const puts = cluster.calls.filter(({ method }) => method === 'put').map(({ request }) => request);
    expect(puts.map(({ ttlMs }: { ttlMs?: number }) => ttlMs)).toEqual([5, 70, 900, 900]);
    expect(results[4]).toMatchObject({
      code: 'invalid-argument',
      outcome: 'not-applied',
      message: expect.stringMatching(/^ttl: .*ttlMs, expiresAtMs/),
    });
  });

  it('store all entries although the caller empties the array meanwhile', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    const entries = Array.from({ length: 5_000 }, (_, index) => [`k${index}`, 'v'] as const);
    const stored = client.putMany(entries);
    entries.length = 0;
    expect(await cluster.settle(stored)).toHaveLength(5_000);
    expect(cluster.stored.size).toBe(5_000);
  });

  it('reject with the error of the iterable, and close the iterable when they end early', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    const reason = new Error('no more');
    async function* broken() {
      yield await Promise.resolve('k');
      throw reason;
    }
    await expect(cluster.settle(client.getMany(broken()))).rejects.toBe(reason);
    let isFree = false;
    function* held() {
      try {
        for (;;) yield 5 as never;
      } finally {
        isFree = true;
      }
    }
    await expect(cluster.settle(client.getMany(held()))).rejects.toThrow(TypeError);
    expect(isFree).toBe(true);
  });

  it('limit the bytes that they have in flight', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    const value = 'v'.repeat(2 ** 20);
    const large = Array.from({ length: 150 }, (_, index) => [`k${index}`, value] as const);
    const results = await cluster.settle(client.putMany(large));
    expect(results.filter(isKvError)).toEqual([]);
    expect(cluster.writesTogetherMax).toBeLessThan(20);
  });

  it('try every key, and then reject with the result of each', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], {}, cluster.ports);
    await cluster.settle(client.get('warm'));
    const refused = { fail: new KvError('memory-full', 'full', { outcome: 'not-applied' }) };
    cluster.node('a:1').faults.put.push(undefined, refused);
    const stored = cluster.settle(
      client.putMany([
        ['a', '1'],
        ['b', '2'],
        ['', '3'],
        ['d', '4'],
      ]),
    );
    await expect(stored).rejects.toMatchObject({
      code: 'memory-full',
      outcome: 'unknown',
      operation: 'putMany',
      key: 'b',
      message: expect.stringMatching(/^2 of 4 keys failed/),
    });
    const results = await rejectedResults(stored);
    expect(results.map((result) => (isKvError(result) ? [result.code, result.outcome] : 'ok'))).toEqual([
      'ok',
      ['memory-full', 'not-applied'],
      ['invalid-argument', 'not-applied'],
      'ok',
    ]);
  });

  it('fail as not applied only if no write can have taken effect', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], {}, cluster.ports);
    const deleted = (some: string[]) => cluster.settle(client.deleteMany(some));
    await expect(deleted(['', ''])).rejects.toMatchObject({ outcome: 'not-applied' });
    await expect(deleted(['', 'a'])).rejects.toMatchObject({ outcome: 'unknown' });
  });

  it('reject as a whole for a wrong type, or with the reason of a signal', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], {}, cluster.ports);
    await expect(cluster.settle(client.getMany(['a', 5 as never, 'c']))).rejects.toThrow(TypeError);
    const reason = new Error('enough');
    const signal = AbortSignal.abort(reason);
    await expect(cluster.settle(client.getMany(keys, { signal }))).rejects.toBe(reason);
  });

  it('stay within operationsMax, however many keys they get', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], { operationsMax: 4_096 }, cluster.ports);
    await cluster.settle(client.get('warm'));
    const many = Array.from({ length: 10_000 }, (_, index) => `k${index}`);
    expect(await cluster.settle(client.getMany(many))).toEqual(many.map(() => undefined));
  });
});

describe('operationsMax and bytesMax', () => {
  it.each([{ operationsMax: 3 }, { bytesMax: 330 }])(
    'reject operations beyond %p as not applied',
    async (options) => {
      const cluster = createFakeCluster();
      const client = new KvClient(['a:1'], options, cluster.ports);
      await cluster.settle(client.get('k'));
      const writes = ['1', '2', '3', '4', '5'].map((value) => client.put('k', value));
      const results = await cluster.settle(Promise.allSettled(writes));
      expect(results.map(({ status }) => status)).toEqual([
        ...['fulfilled', 'fulfilled', 'fulfilled'],
        ...['rejected', 'rejected'],
      ]);
      expect(results[4]).toMatchObject({
        reason: { code: 'overloaded', outcome: 'not-applied', retryAfterMs: 50 },
      });
      await cluster.settle(client.put('k', 'later'));
    },
  );

  it('admit a single operation that exceeds them', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], { bytesMax: 10 }, cluster.ports);
    await cluster.settle(client.put('k', 'v'.repeat(1_000)));
  });

  it('count operations that are being retried, or wait for the first connection', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1'], { operationsMax: 1 }, cluster.ports);
    cluster.node('a:1').faults.get.push({ fail: new KvError('overloaded', 'full', { retryAfterMs: 500 }) });
    const first = client.get('k');
    await expect(client.get('k')).rejects.toMatchObject({ code: 'overloaded', outcome: undefined });
    await cluster.timers.advanceAsync(100);
    await expect(client.get('k')).rejects.toMatchObject({ code: 'overloaded' });
    await cluster.settle(first);
    await cluster.settle(client.get('k'));
  });
});
