/** Mistakes that would lose or leak data are refused alike by the client, the embedded store, their namespaces and typed values. */
import { inspect } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { deleteKey, type KvError, type Namespace } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { open } from '@kv/storage';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});
afterAll(() => cluster.stop());

const unreadable = 'unreadable';
const valueEncoding = {
  name: 'text',
  encode: (text: string) => text,
  decode(bytes: Buffer): string {
    if (String(bytes) === unreadable) throw new Error('it does not fit');
    return String(bytes);
  },
};

const client = () => cluster.client({ valueEncoding }) as unknown as Namespace;
/** These tests await every call, so an embedded store can stand in for a client. */
const embedded = async () => (await open(':memory:', { valueEncoding })) as unknown as Namespace;

async function failureOf(call: () => unknown): Promise<KvError> {
  try {
    await call();
  } catch (error) {
    return error as KvError;
  }
  throw new Error('the call did not fail');
}

const logOf = (error: unknown) => `${inspect(error)} ${JSON.stringify(error)}`;

describe.each<[string, () => Namespace | Promise<Namespace>]>([
  ['a client', client],
  ['a namespace of a client', () => client().namespace('tenant')],
  ['the embedded store', embedded],
  ['a namespace of the embedded store', async () => (await embedded()).namespace('tenant')],
])('%s', (_, create) => {
  let store: Namespace;
  beforeAll(async () => {
    store = await create();
  });

  it('fails a getMany with the result of every key, and logs neither keys nor values', async () => {
    await store.put('hush:bad', unreadable);
    await store.put('hush:good', '"private"');
    const keys = ['hush:bad', 'hush:good', 'hush:absent', 'hush:bad'];
    const failed = expect.objectContaining({ code: 'invalid-argument', key: 'hush:bad' }) as unknown;
    for (const [reader, value] of [
      [store, '"private"'],
      [store.typed(), 'private'],
    ] as const) {
      const error = await failureOf(() => reader.getMany(keys));
      expect(error).toMatchObject({
        operation: 'getMany',
        key: 'hush:bad',
        prefix: store.prefix,
        outcome: undefined,
      });
      expect(error.message).toMatch(/^2 of 4 keys failed/);
      expect(error.results).toEqual([failed, value, undefined, failed]);
      expect(logOf(error)).not.toMatch(/hush|private/);
    }
  });

  it('keeps the key of a failed read, range or commit out of logs', async () => {
    await store.put('hush:token', unreadable);
    const calls = [
      () => store.get('hush:token'),
      async () => {
        for await (const value of store.values({ prefix: 'hush:t' })) throw new Error(value);
      },
      () => store.commit({ writes: [{ type: 'put', key: 'hush:token', value: '', ttlMs: -1 }] }),
    ];
    for (const call of calls) {
      const error = await failureOf(call);
      expect(error.key).toBe('hush:token');
      expect(logOf(error)).not.toContain('hush');
    }
  });

  it('keeps a key whose update forgets to return, and deletes it by deleteKey', async () => {
    await store.put('cart', 'tea');
    for (const change of [() => undefined, () => Promise.resolve(undefined)])
      await expect(store.update('cart', change)).rejects.toThrow(/returned undefined.* deleteKey/);
    expect(await store.get('cart')).toBe('tea');
    await store.update('cart', () => deleteKey);
    expect(await store.update('cart', () => undefined)).toBeUndefined();
    expect(await store.has('cart')).toBe(false);
  });

  it.each(['prefix', 'gt', 'gte', 'lt', 'lte'])(
    'clears nothing if %s is undefined, but reads with it',
    async (bound) => {
      await store.put('plan', 'pro');
      const range = { prefix: 'plan', [bound]: undefined };
      await expect(store.clear(range)).rejects.toThrow(`${bound}: clear takes no bound that is undefined`);
      const keys = [];
      for await (const key of store.keys(range)) keys.push(key);
      expect(keys).toContain('plan');
    },
  );

  it.each<[string, (options: { ttlMs: number }) => Promise<unknown>]>([
    ['put', (options) => store.put('token', '2', options)],
    ['a conditional put', (options) => store.put('token', '2', { ...options, ifAbsent: true })],
    ['a typed put', (options) => store.typed().put('token', 2, options)],
    ['touch', (options) => store.touch('token', options)],
    ['increment', (options) => store.increment('token', 1, options)],
    ['update', (options) => store.update('token', () => '2', options)],
    [
      'commit',
      (options) => store.commit({ writes: [{ type: 'put', key: 'token', value: '2', ...options }] }),
    ],
    ['tx.put', (options) => store.transaction((tx) => tx.put('token', '2', options))],
  ])('refuses ttlMs: 0 in %s, and says what to write instead', async (_name, write) => {
    await store.put('token', '1', { ttlMs: 600_000 });
    const before = await store.getEntry('token');
    await expect(write({ ttlMs: 0 })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringMatching(/leave it out.*keepTtl: false.*expiresAtMs/),
    });
    expect(await store.getEntry('token')).toEqual(before);
  });

  it.each([undefined, {}, { ttlMs: undefined }, { expiresAtMs: undefined }, { keepTtl: true }])(
    'refuses a touch with the options %p, and keeps the expiry',
    async (options) => {
      await store.put('session', 'ada', { ttlMs: 600_000 });
      const before = await store.getEntry('session');
      for (const key of ['session', 'absent']) {
        await expect(store.touch(key, options as never)).rejects.toMatchObject({
          code: 'invalid-argument',
          outcome: 'not-applied',
          message: expect.stringMatching(/ttlMs or expiresAtMs is needed.*keepTtl: false/),
        });
      }
      expect(await store.getEntry('session')).toEqual(before);
    },
  );

  it('removes an expiry in a touch only with keepTtl: false and no time', async () => {
    await store.put('session', 'ada', { ttlMs: 600_000 });
    for (const options of [null, 60_000, { ttlMs: null }, { expiresAtMs: null }, { keepTtl: 0 }])
      await expect(store.touch('session', options as never)).rejects.toThrow();
    await store.touch('session', { keepTtl: false, ttlMs: 900_000 });
    expect((await store.getEntry('session'))!.expiresAtMs).toBeDefined();
    expect(await store.touch('session', { keepTtl: false })).toBe(true);
    expect(await store.getEntry('session')).toMatchObject({ value: 'ada', expiresAtMs: undefined });
  });

  it('removes an expiry in an update only with keepTtl: false', async () => {
    const numbers = store.typed<number>();
    await numbers.put('trial', 1, { ttlMs: 600_000 });
    const { expiresAtMs } = (await numbers.getEntry('trial'))!;
    await numbers.update('trial', () => 2, { keepTtl: true });
    expect(await numbers.getEntry('trial')).toMatchObject({ value: 2, expiresAtMs });
    await expect(numbers.update('trial', () => 3, { keepTtl: true, ttlMs: 5 })).rejects.toThrow('only one');
    await numbers.update('trial', () => 4, { keepTtl: false });
    expect(await numbers.getEntry('trial')).toMatchObject({ value: 4, expiresAtMs: undefined });
  });
});

it('keeps a stored key that does not fit the key encoding out of logs', async () => {
  await cluster.client().put('hush', '1');
  const error = await failureOf(async () => {
    for await (const key of cluster.client({ keyEncoding: 'json' }).keys({ prefix: 'hush' }))
      throw new Error(String(key));
  });
  expect(error.code).toBe('invalid-argument');
  expect(logOf(error)).not.toContain('hush');
});
