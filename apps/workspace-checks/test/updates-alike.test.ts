/** An application can move between the embedded store and a cluster: conditions, `increment` and `update` give the same results. */
import { hash } from 'node:crypto';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { deleteKey, type ValueEntry } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { type KvStore, open } from '@kv/storage';

/** Both the embedded store and the client have to fit this type. */
type Store = Pick<KvStore<'utf8', 'json'>, 'increment' | 'update'> & {
  put(key: string, value: unknown, options?: object): Promise<unknown>;
  delete(key: string, options?: object): Promise<unknown>;
  touch(key: string, options: object): Promise<boolean>;
  getEntry(key: string): ValueEntry<unknown> | undefined | Promise<ValueEntry<unknown> | undefined>;
  close(): Promise<void>;
};

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});
afterAll(() => cluster.stop());

const notApplied = { code: 'invalid-argument', outcome: 'not-applied' };
const times = <Result>(count: number, call: (index: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, index) => call(index)));

describe.each<[string, () => Store | Promise<Store>]>([
  ['the embedded store', () => open(':memory:', { valueEncoding: 'json' })],
  ['a client', () => cluster.client({ valueEncoding: 'json' })],
])('%s', (_, create) => {
  let store: Store;
  beforeAll(async () => {
    store = await create();
  });
  afterAll(() => store.close());
  const entryOf = async (key: string) => (await store.getEntry(key))!;

  it('gives a name to one of many, and shows the others who has it', async () => {
    const results = await times(10, (index) => store.put('name', index, { ifAbsent: true }));
    const current = await entryOf('name');
    const won = { applied: true, version: current.version, previous: undefined };
    expect(results).toEqual(
      results.map((_result, index) => (index === current.value ? won : { applied: false, current })),
    );
    expect(await store.put('name', 'mine', { ifAbsent: false })).toMatchObject({ applied: true });
  });

  it('replaces and deletes only the version that was named, also after a trip through JSON', async () => {
    await store.put('document', null);
    const first = JSON.parse(JSON.stringify((await entryOf('document')).version)) as unknown;
    const replaced = await store.put('document', 'second', { ifVersion: first });
    const current = await entryOf('document');
    const ifVersion = current.version;
    expect(replaced).toEqual({ applied: true, version: ifVersion, previous: null });
    expect(await store.put('document', 'late', { ifVersion: first })).toEqual({ applied: false, current });
    expect(await store.delete('document', { ifVersion: first })).toEqual({ applied: false, current });
    expect(await store.delete('document', { ifVersion })).toMatchObject({
      applied: true,
      previous: 'second',
    });
    expect(await store.put('document', 'late', { ifVersion })).toEqual({
      applied: false,
      current: undefined,
    });
    expect(await store.put('document', 'again', { ifAbsent: true })).toMatchObject({ applied: true });
  });

  it('keeps the expiry when told to, and takes a touch for a change', async () => {
    await store.put('lease', 1, { ttlMs: 60_000 });
    const { version, expiresAtMs } = await entryOf('lease');
    await store.put('lease', 2, { ifVersion: version, keepTtl: true });
    const kept = await entryOf('lease');
    expect(kept).toMatchObject({ value: 2, expiresAtMs });
    await store.touch('lease', { keepTtl: false });
    expect(await store.put('lease', 3, { ifVersion: kept.version })).toMatchObject({ applied: false });
    await store.put('lease', 3, { ifVersion: (await entryOf('lease')).version, expiresAtMs: 1 });
    expect(await store.getEntry('lease')).toBeUndefined();
  });

  it('replaces and deletes with ifPresent whatever the version, but creates nothing', async () => {
    const refused = { applied: false, current: undefined };
    const ifPresent = true;
    expect(await store.put('cart:1', 1, { ifPresent })).toEqual(refused);
    await store.put('cart:1', 1, { ttlMs: 60_000 });
    const { expiresAtMs } = await entryOf('cart:1');
    expect(await store.put('cart:1', 2, { ifPresent, keepTtl: true })).toMatchObject({ previous: 1 });
    expect(await entryOf('cart:1')).toMatchObject({ value: 2, expiresAtMs });
    expect(await store.delete('cart:1', { ifPresent })).toMatchObject({ applied: true, previous: 2 });
    expect(await store.delete('cart:1', { ifPresent })).toEqual(refused);
    expect(await store.put('cart:1', 3, { ifPresent, expiresAtMs: 1 })).toEqual(refused);
    await store.put('cart:1', 4);
    expect(await store.put('cart:1', 5, { ifPresent, expiresAtMs: 1 })).toMatchObject({ applied: true });
    expect(await store.put('cart:1', 6, { ifPresent })).toEqual(refused);
  });

  it.each(['a', 'b', 'c', 'd'])('passes a touch with ifDigest, but no other value (key %s)', async (key) => {
    const ifOld = { ifPresent: true, ifDigest: hash('sha256', '"old"').toUpperCase() };
    await store.put(key, 'old');
    await store.touch(key, { ttlMs: 60_000 });
    expect(await store.put(key, 'new', ifOld)).toMatchObject({ applied: true, previous: 'old' });
    const refused = { applied: false, current: await entryOf(key) };
    expect(await store.put(key, 'late', ifOld)).toEqual(refused);
    expect(await store.delete(key, ifOld)).toEqual(refused);
  });

  it.each([
    [{ ifPresent: false }, 'true is needed'],
    [{ ifPresent: undefined }, 'true is needed'],
    [{ ifPresent: true, ifAbsent: true }, 'only one'],
    [{ ifPresent: true, ifVersion: { timestamp: 1, node: 1 } }, 'only one'],
    [{ ifPresent: true, ifDigest: undefined }, 'a string is needed'],
    [{ ifPresent: true, ifDigest: 'abc' }, '64 hexadecimal digits'],
    [{ ifDigest: '0'.repeat(64) }, 'needs ifPresent'],
    [{ ifVersion: undefined }, 'ifVersion'],
    [{ ifVersion: '1-1' }, 'ifVersion'],
    [{ ifAbsent: true, ifVersion: { timestamp: 1, node: 0 } }, 'only one'],
    [{ keepTtl: true }, 'needs ifVersion'],
    [{ ifversion: { timestamp: 1, node: 0 } }, 'did you mean ifVersion'],
  ])('writes nothing with the options %j', async (options, message) => {
    await store.put('kept', 'old');
    await expect(store.put('kept', 'new', options)).rejects.toThrow(message);
    await expect(store.delete('kept', options)).rejects.toThrow();
    expect(await entryOf('kept')).toMatchObject({ value: 'old' });
  });

  it('counts each increment once, and sets the expiry only with the first', async () => {
    expect(await store.increment('count', 0, { ttlMs: 60_000 })).toBe(0);
    const { expiresAtMs = 0 } = await entryOf('count');
    const sums = await times(20, () => store.increment('count', 1, { ttlMs: 600_000 }));
    expect(new Set(sums).size).toBe(20);
    expect(await store.increment('count', -21n)).toBe(-1n);
    expect(await entryOf('count')).toMatchObject({ value: -1, expiresAtMs });
  });

  it('refuses an overflow, a fraction and a value that is no counter', async () => {
    await store.increment('largest', 2n ** 63n - 1n);
    await expect(store.increment('largest', 1n)).rejects.toMatchObject(notApplied);
    await expect(store.increment('largest', -0.5)).rejects.toMatchObject(notApplied);
    expect(await store.increment('largest', 0n)).toBe(2n ** 63n - 1n);
    await store.put('text', '1');
    await expect(store.increment('text')).rejects.toMatchObject(notApplied);
  });

  it('calls the function of each update once when only updates write the key', async () => {
    const seen: unknown[] = [];
    const count = (current: unknown) => (seen.push(current), Promise.resolve(Number(current ?? 0) + 1));
    expect(await times(4, () => store.update('turns', count))).toEqual([1, 2, 3, 4]);
    expect(seen).toEqual([undefined, 1, 2, 3]);
  });

  it('calls the function again when a put came in between', async () => {
    const doubled = await store.update('raced', async (current) => {
      if (current === undefined) await store.put('raced', 21);
      return Number(current ?? 0) * 2;
    });
    expect(doubled).toBe(42);
  });

  it('an update keeps the expiry, passes on what its function throws, and deletes by deleteKey', async () => {
    await store.update('cart', () => ['tea'], { ttlMs: 60_000 });
    const { expiresAtMs = 0 } = await entryOf('cart');
    await store.update('cart', () => ['tea', 'milk']);
    await expect(store.update('cart', () => Promise.reject(new Error('mine')))).rejects.toThrow('mine');
    await expect(store.update('cart', () => store.update('cart', () => []))).rejects.toMatchObject(
      notApplied,
    );
    expect(await entryOf('cart')).toMatchObject({ value: ['tea', 'milk'], expiresAtMs });
    await store.update('cart', () => [], { keepTtl: false });
    expect(await entryOf('cart')).toMatchObject({ expiresAtMs: undefined });
    expect(await store.update('cart', () => deleteKey)).toBeUndefined();
    expect(await store.getEntry('cart')).toBeUndefined();
  });
});
