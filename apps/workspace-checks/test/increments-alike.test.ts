/** The increments of transactions and commits give the same results in the embedded store and in a cluster. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { KvClient, Transaction, ValueEntry } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { open } from '@kv/storage';

type Tx = Transaction<'utf8', 'json'>;

/** Both the embedded store and the client have to fit this type. */
type Store = Pick<KvClient<'utf8', 'json'>, 'transaction' | 'commit' | 'watch' | 'close'> & {
  put(key: string, value: unknown, options?: object): Promise<unknown>;
  increment(key: string, by?: number): Promise<number>;
  getEntry(key: string): ValueEntry<unknown> | undefined | Promise<ValueEntry<unknown> | undefined>;
  namespace(name: string): Pick<Store, 'commit'> & { in(tx: Tx): Tx };
};

const counterMax = 2n ** 63n - 1n;
const increment = (key: string, by?: number | bigint) => ({ type: 'increment', key, by }) as const;
const put = (key: string) => ({ type: 'put', key, value: 'new' }) as const;

let cluster: TestCluster;
afterAll(() => cluster.stop());

/** On five nodes most commits cross replica sets, and on three none does. */
async function clientOf(nodes: number): Promise<Store> {
  await (cluster as TestCluster | undefined)?.stop();
  cluster = await testCluster({ nodes, time: 'ticking' });
  return cluster.client({ valueEncoding: 'json', timeoutMs: 20_000 });
}

describe.each<[string, () => Store | Promise<Store>]>([
  ['the embedded store', () => open(':memory:', { valueEncoding: 'json' })],
  ['a client of three nodes', () => clientOf(3)],
  ['a client of five nodes', () => clientOf(5)],
])('%s', (_, create) => {
  let store: Store;
  beforeAll(async () => {
    store = await create();
  });
  afterAll(() => store.close());
  const expiryOf = async (key: string) => (await store.getEntry(key))?.expiresAtMs;
  const valuesOf = (...keys: string[]) =>
    Promise.all(keys.map(async (key) => (await store.getEntry(key))?.value));

  it('a commit returns the sum of each increment, and counts an absent key as 0', async () => {
    await store.put('sum/a', 40);
    const writes = [increment('sum/a', 2), put('sum/b'), increment('sum/c'), increment('sum/d', -counterMax)];
    expect(await store.commit({ writes })).toMatchObject({ applied: true, sums: [42n, 1n, -counterMax] });
    expect(await store.commit({ writes: [increment('sum/a')] })).toMatchObject({ sums: [43n] });
    expect(await valuesOf('sum/a', 'sum/b', 'sum/c')).toEqual([43, 'new', 1]);
  });

  it('an increment is applied only if the check of its key holds', async () => {
    for (const others of [[], [put('once/other')]]) {
      const key = `once/${others.length}`;
      const commit = { checks: [{ key, ifAbsent: true } as const], writes: [increment(key), ...others] };
      expect(await store.commit(commit)).toMatchObject({ sums: [1n] });
      expect(await store.commit(commit)).toEqual({ applied: false, failedKeys: [key] });
      expect(await valuesOf(key)).toEqual([1]);
    }
  });

  it('transactions on one counter run their functions once, also beside plain increments', async () => {
    let runs = 0;
    const deposit = (index: number) =>
      store.transaction(async (tx) => {
        runs += 1;
        if (await tx.has(`hot/${index}`)) return;
        tx.put(`hot/${index}`, true);
        tx.increment('hot', 5);
      });
    await Promise.all(
      Array.from({ length: 30 }, (_, index) => [deposit(index), store.increment('hot')]).flat(),
    );
    expect([runs, ...(await valuesOf('hot'))]).toEqual([30, 180]);
  });

  it('an increment makes a transaction that has read its key start over', async () => {
    const seen: unknown[] = [];
    await store.transaction(async (tx) => {
      seen.push(await tx.get('read'));
      if (seen.length === 1) await store.transaction((other) => other.increment('read'));
      tx.put('read/copy', 'new');
    });
    expect(seen).toEqual([undefined, 1]);
  });

  it('a transaction reads the sum of its own writes, and stores it', async () => {
    const keys = ['own/added', 'own/put', 'own/deleted', 'own/replaced'];
    for (const key of keys) await store.put(key, 10);
    const read = await store.transaction((tx) => {
      tx.put('own/put', 20);
      tx.delete('own/deleted');
      for (const key of [...keys, ...keys]) tx.increment(key, 2);
      tx.put('own/replaced', 7);
      return Promise.all(keys.map((key) => tx.get(key)));
    });
    expect(read).toEqual([14, 24, 4, 7]);
    expect(await valuesOf(...keys)).toEqual(read);
  });

  it('the expiry applies only to a key that the increment creates', async () => {
    await store.put('ttl/lasting', 1);
    for (const key of ['ttl/expiring', 'ttl/kept']) await store.put(key, 1, { ttlMs: 60_000 });
    const [expiring = 0, kept] = [await expiryOf('ttl/expiring'), await expiryOf('ttl/kept')];
    const keys = ['ttl/lasting', 'ttl/expiring', 'ttl/new'];
    const read = await store.transaction((tx) => {
      for (const key of keys) tx.increment(key, 1, { ttlMs: 600_000 });
      tx.increment('ttl/kept');
      tx.put('ttl/kept', 5, { keepTtl: true });
      return Promise.all(keys.map(async (key) => (await tx.getEntry(key))?.expiresAtMs));
    });
    for (const [lasting, old, created] of [read, await Promise.all(keys.map(expiryOf))]) {
      expect([lasting, old]).toEqual([undefined, expiring]);
      expect(created).toBeGreaterThan(expiring + 500_000);
    }
    expect(await expiryOf('ttl/kept')).toBe(kept);
  });

  it.each([
    ['not-a-counter', 'text'],
    ['counter-overflow', 1],
  ])('%s fails the whole commit, names the key, and spares other commits', async (reason, value) => {
    const [key, good] = [`${reason}/bad`, `${reason}/good`];
    await store.put(key, value);
    const bad = increment(key, counterMax);
    const failure = { code: 'invalid-argument', reason, outcome: 'not-applied', key };
    const deposit = (index: number, counter: string, by: bigint) =>
      store.transaction(async (tx) => {
        tx.put(`${reason}/${index}`, await tx.has(`${reason}/${index}`));
        tx.increment(good);
        tx.increment(counter, by);
      });
    await Promise.all([
      expect(store.commit({ writes: [bad] })).rejects.toMatchObject({ ...failure, place: 'writes[0]' }),
      expect(store.commit({ writes: [increment(good), bad] })).rejects.toMatchObject({ place: 'writes[1]' }),
      deposit(0, good, 1n),
      expect(deposit(1, key, counterMax)).rejects.toMatchObject(failure),
      deposit(2, good, 1n),
    ]);
    expect(await valuesOf(key, good, `${reason}/1`)).toEqual([value, 4, undefined]);
  });

  it('a bad counter does not fail a transaction whose reads are out of date', async () => {
    await store.transaction(async (tx) => {
      if (await tx.has('closed')) return;
      await store.commit({ writes: [put('closed'), put('closed/balance')] });
      tx.increment('closed/balance');
    });
    expect(await valuesOf('closed/balance')).toEqual(['new']);
  });

  it('a namespace adds its prefix, and a watch shows the sum', async () => {
    const stock = store.namespace('stock');
    await stock.commit({ writes: [increment('tea', 5)] });
    const seen: unknown[] = [];
    for await (const event of store.watch({ key: 'stock:tea' })) {
      if (event.type !== 'put') continue;
      if (seen.push(event.value) === 2) break;
      await store.transaction((tx) => {
        tx.put('sold', 2);
        stock.in(tx).increment('tea', -2);
      });
    }
    expect(seen).toEqual([5, 3]);
  });

  it.each<[string, (tx: Tx) => void]>([
    ['an integer is needed', (tx) => tx.increment('n', 0.5)],
    ['a number or a bigint is needed', (tx) => tx.increment('n', '1' as never)],
    ['keepTtl', (tx) => tx.increment('n', 1, { keepTtl: true } as never)],
    ['ttlMs', (tx) => tx.increment('n', 1, { ttlMs: -1 })],
    ['does not fit the 64 bits', (tx) => [counterMax, 1].forEach((by) => tx.increment('n', by))],
    [
      'the expiry is not known',
      (tx) => {
        tx.increment('n', 1, { ttlMs: 1_000 });
        tx.put('n', 1, { keepTtl: true });
      },
    ],
  ])('refuses a wrong call: %s', async (message, act) => {
    await expect(store.transaction(act)).rejects.toThrow(message);
    expect(await valuesOf('n')).toEqual([undefined]);
  });

  it('refuses an increment with a value, and a put with an amount', async () => {
    const commit = (write: object) => store.commit({ writes: [write as never] });
    await expect(commit({ ...increment('n'), value: 5 })).rejects.toThrow('value');
    await expect(commit({ ...put('n'), by: 5 })).rejects.toThrow('by');
  });
});
