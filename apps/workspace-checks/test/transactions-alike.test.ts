/** An application can move between the embedded store and a cluster: `transaction` and `commit` give the same results. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  commitBytesMax,
  commitKeysMax,
  isCommitTooLarge,
  type KvClient,
  type Transaction,
  type ValueEntry,
} from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { open } from '@kv/storage';

/** Both the embedded store and the client have to fit this type. */
type Store = Pick<KvClient<'utf8', 'json'>, 'transaction' | 'commit' | 'watch' | 'close'> & {
  put(key: string, value: unknown, options?: object): Promise<unknown>;
  update(key: string, change: () => Promise<number>): Promise<unknown>;
  get(key: string): unknown;
  getEntry(key: string): ValueEntry<unknown> | undefined | Promise<ValueEntry<unknown> | undefined>;
  keys(range: { prefix: string }): Iterable<string> | AsyncIterable<string>;
};

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});
afterAll(() => cluster.stop());

const refusal = (message: string) => ({
  code: 'invalid-argument',
  outcome: 'not-applied',
  message: expect.stringContaining(message),
});
const keysOf = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index}`);
const put = (key: string, value: unknown = 'new') => ({ type: 'put', key, value }) as const;

describe.each<[string, () => Store | Promise<Store>]>([
  ['the embedded store', () => open(':memory:', { valueEncoding: 'json' })],
  ['a client', () => cluster.client({ valueEncoding: 'json', timeoutMs: 20_000 })],
])('%s', (_, create) => {
  let store: Store;
  beforeAll(async () => {
    store = await create();
  });
  afterAll(() => store.close());
  const entryOf = async (key: string) => (await store.getEntry(key))!;
  const valuesOf = (...keys: string[]) => Promise.all(keys.map((key) => Promise.resolve(store.get(key))));
  const putAll = (keys: string[], value: unknown) =>
    store.commit({ writes: keys.map((key) => put(key, value)) });
  async function keysUnder(prefix: string): Promise<string[]> {
    const keys = [];
    for await (const key of store.keys({ prefix })) keys.push(key);
    return keys;
  }

  it('a transaction reads, puts and deletes several keys, and returns the result of its function', async () => {
    await store.put('todo', { title: 'tea' }, { ttlMs: 60_000 });
    const todo = await entryOf('todo');
    const result = await store.transaction(async (tx) => {
      expect(await tx.getEntry('todo')).toEqual(todo);
      expect([await tx.has('todo'), await tx.has('done')]).toEqual([true, false]);
      expect([await tx.get('done'), await tx.getEntry('done')]).toEqual([undefined, undefined]);
      tx.put('done', await tx.get('todo'));
      tx.delete('todo');
      return 'moved';
    });
    expect(result).toBe('moved');
    expect(await valuesOf('todo', 'done')).toEqual([undefined, { title: 'tea' }]);
  });

  it('a transaction reads its own writes, which nobody else sees before it commits', async () => {
    await putAll(['own/put', 'own/deleted'], 'old');
    await store.transaction(async (tx) => {
      tx.put('own/put', 'first');
      tx.put('own/put', 'second');
      tx.delete('own/deleted');
      expect(await tx.getEntry('own/put')).toEqual({ value: 'second', version: undefined });
      expect(await tx.has('own/deleted')).toBe(false);
      expect(await valuesOf('own/put', 'own/deleted')).toEqual(['old', 'old']);
    });
    expect(await valuesOf('own/put', 'own/deleted')).toEqual(['second', undefined]);
  });

  it('a put in a transaction sets, keeps or removes the expiry', async () => {
    for (const key of ['ttl/kept', 'ttl/removed', 'ttl/past']) await store.put(key, 'old', { ttlMs: 60_000 });
    const { expiresAtMs = 0 } = await entryOf('ttl/kept');
    await store.transaction((tx) => {
      tx.put('ttl/set', 'new', { ttlMs: 600_000 });
      tx.put('ttl/kept', 'new', { keepTtl: true });
      tx.put('ttl/removed', 'new');
      tx.put('ttl/past', 'new', { expiresAtMs: 1 });
    });
    expect((await entryOf('ttl/set')).expiresAtMs).toBeGreaterThan(expiresAtMs);
    expect(await entryOf('ttl/kept')).toMatchObject({ value: 'new', expiresAtMs });
    expect(await entryOf('ttl/removed')).toMatchObject({ value: 'new', expiresAtMs: undefined });
    expect(await store.getEntry('ttl/past')).toBeUndefined();
  });

  it('runs the function again after a conflict, and drops the writes of the first run', async () => {
    const seen: unknown[] = [];
    await store.transaction(async (tx) => {
      const value = await tx.get('raced');
      seen.push(value);
      if (value === undefined) await store.put('raced', 21);
      tx.put(`run/${seen.length}`, value ?? null);
    });
    expect(seen).toEqual([undefined, 21]);
    expect(await valuesOf('run/1', 'run/2')).toEqual([undefined, 21]);
  });

  it('loses no write of concurrent transactions on the same keys', async () => {
    const count = async (tx: Transaction<'utf8', 'json'>) => {
      for (const key of ['left', 'right']) tx.put(key, Number((await tx.get(key)) ?? 0) + 1);
    };
    await Promise.all(Array.from({ length: 20 }, () => store.transaction(count)));
    expect(await valuesOf('left', 'right')).toEqual([20, 20]);
  });

  it('a transaction that only reads gives a consistent view, also to a function that throws', async () => {
    for (const throws of [false, true]) {
      await putAll(['view/a', 'view/b'], 'old');
      const view = await store.transaction(async (tx) => {
        const a = await tx.get('view/a');
        if (a === 'old') await putAll(['view/a', 'view/b'], 'new');
        const b = await tx.get('view/b');
        if (throws && a !== b) throw new Error('the keys differ');
        return [a, b];
      });
      expect(view).toEqual(['new', 'new']);
    }
  });

  it('passes on what the function throws, and writes nothing', async () => {
    const error = new Error('mine');
    const throwing = store.transaction(async (tx) => {
      for (const key of ['thrown/a', 'thrown/b']) tx.put(key, await tx.has(key));
      throw error;
    });
    await expect(throwing).rejects.toBe(error);
    expect(await keysUnder('thrown/')).toEqual([]);
  });

  it('a time-out or a signal ends a transaction, which then writes nothing', async () => {
    const hang = (tx: Transaction<'utf8', 'json'>) => new Promise(() => tx.put('late', 1));
    await expect(store.transaction(hang, { timeoutMs: 20 })).rejects.toMatchObject({
      code: 'timeout',
      outcome: 'not-applied',
    });
    const controller = new AbortController();
    const aborted = store.transaction(hang, { signal: controller.signal });
    controller.abort(new Error('no longer needed'));
    await expect(aborted).rejects.toThrow('no longer needed');
    expect(await store.get('late')).toBeUndefined();
  });

  it('gives up at the time-out when every run has a conflict', async () => {
    const spoiled = async (tx: Transaction<'utf8', 'json'>) => {
      tx.put('never', await tx.has('spoiled'));
      await store.put('spoiled', 1);
    };
    await expect(store.transaction(spoiled, { timeoutMs: 200 })).rejects.toMatchObject({ code: 'timeout' });
    expect(await store.get('never')).toBeUndefined();
  });

  it('refuses a tx that is used after its function has ended', async () => {
    const tx = await store.transaction((given) => given);
    for (const read of [tx.get('ended'), tx.getEntry('ended'), tx.has('ended')])
      await expect(read).rejects.toMatchObject(refusal('the transaction has ended'));
    expect(() => tx.put('ended', 1)).toThrow('the transaction has ended');
    expect(() => tx.delete('ended')).toThrow('the transaction has ended');
  });

  it.each(['fresh', 'read', 'written'])(
    'fails and writes nothing if a write follows an unawaited read of a %s key',
    async (key) => {
      const forgetful = store.transaction(async (tx) => {
        tx.put('half/written', await tx.has('half/read'));
        let read = tx.has(`half/${key}`);
        for (let depth = 0; depth < 50; depth += 1) read = read.then(Boolean);
        read.then((found) => tx.put('half/late', found)).catch(() => undefined);
      });
      await expect(forgetful).rejects.toMatchObject(refusal('an await is missing'));
      expect(await keysUnder('half/')).toEqual([]);
    },
  );

  it('writes all or nothing, however close to the end of an unawaited read the function returns', async () => {
    for (let ticks = 0; ticks < 20; ticks += 1) {
      const prefix = `close/${ticks}/`;
      const racing = store.transaction(async (tx) => {
        tx.put(`${prefix}a`, 1);
        tx.has(prefix)
          .then(Boolean)
          .then((found) => tx.put(`${prefix}b`, found))
          .catch(() => undefined);
        for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
      });
      const written = await racing.then(
        () => 2,
        () => 0,
      );
      expect(await keysUnder(prefix)).toHaveLength(written);
    }
  });

  it('commits although a read is unused, or fails unused', async () => {
    await store.transaction((tx) => {
      void tx.get('unused');
      tx.get('k'.repeat(2_000)).catch(() => undefined);
      tx.put('beside unused', 1);
    });
    expect(await store.get('beside unused')).toBe(1);
  });

  it.each<['get' | 'getEntry' | 'has' | 'delete', object]>([
    ['delete', { ifVersion: { timestamp: 1, node: 1 } }],
    ['delete', { ifVersion: undefined }],
    ['delete', { ttlMs: 1_000 }],
    ['get', { expiresAtMs: 1 }],
    ['getEntry', { ifVersion: { timestamp: 1, node: 1 } }],
    ['has', { ifAbsent: true }],
  ])('tx.%s refuses %p', async (method, options) => {
    await store.put('kept', 1);
    const run = store.transaction((tx): unknown =>
      Reflect.apply(tx[method].bind(tx), undefined, ['kept', options]),
    );
    await expect(run).rejects.toMatchObject(refusal(Object.keys(options)[0]!));
    expect(await store.get('kept')).toBe(1);
  });

  it('the methods of tx can be passed to map and forEach', async () => {
    await store.put('passed', 1);
    const found = await store.transaction((tx) => {
      ['passed'].forEach(tx.delete.bind(tx));
      return Promise.all(['passed'].map(tx.has.bind(tx)));
    });
    expect(found).toEqual([false]);
  });

  it('lets timers fire while a transaction or an update keeps conflicting with its own function', async () => {
    // The test waits for this timer, however late it fires.
    const signal = AbortSignal.timeout(20);
    const nesting = async (tx: Transaction<'utf8', 'json'>) => {
      tx.put('outer', await tx.has('inner'));
      await store.transaction((inner) => inner.put('inner', 1));
    };
    await expect(store.transaction(nesting, { signal })).rejects.toMatchObject({ name: 'TimeoutError' });
    // The test waits for this timer, however late it fires.
    const calm = AbortSignal.timeout(20);
    const updated = store.update('restless', async () => {
      if (!calm.aborted) await store.put('restless', 1);
      return 2;
    });
    expect(await updated).toBe(2);
  });

  it('a commit returns the versions of its writes, or the keys whose check failed', async () => {
    await store.put('checked', 'old');
    const checks = [
      { key: 'checked', ifVersion: (await entryOf('checked')).version },
      { key: 'claimed', ifAbsent: true },
    ] as const;
    const result = await store.commit({ checks, writes: [put('claimed'), put('unchecked')] });
    const entries = [await entryOf('claimed'), await entryOf('unchecked')];
    expect(result).toEqual({ applied: true, versions: entries.map(({ version }) => version) });

    const refused = { applied: false, failedKeys: ['claimed'] };
    expect(await store.commit({ checks, writes: [put('unchecked', 'late')] })).toEqual(refused);
    expect(await store.commit({ checks })).toEqual(refused);
    expect(await store.commit({ checks: [checks[1]], writes: [put('claimed', 'late')] })).toEqual(refused);
    expect([await entryOf('claimed'), await entryOf('unchecked')]).toEqual(entries);
    expect(await store.commit({ checks: [checks[0]] })).toEqual({ applied: true, versions: [] });
    expect(await store.commit({})).toEqual({ applied: true, versions: [] });
  });

  it('takes 1,024 keys, and refuses one more', async () => {
    const keys = keysOf('many/', commitKeysMax + 1);
    const tooMany = refusal('at most 1024 keys');
    await expect(putAll(keys, 1)).rejects.toMatchObject(tooMany);
    const claim = (names: string[]) =>
      store.transaction((tx) => Promise.all(names.map(async (key) => tx.put(key, await tx.has(key)))));
    await expect(claim(keys)).rejects.toMatchObject(tooMany);
    expect(await keysUnder('many/')).toEqual([]);
    await claim(keys.slice(1));
    expect(await keysUnder('many/')).toHaveLength(1_024);
  });

  const absent = { key: 'bad/a', ifAbsent: true };
  it.each<[string, object]>([
    ['at most one write of each key', { writes: [put('bad/a'), put('bad/a')] }],
    ['at most one check of each key', { checks: [absent, absent] }],
    ['ifVersion or ifAbsent', { checks: [{ key: 'bad/a' }] }],
    ['ifVersion', { checks: [{ key: 'bad/a', ifVersion: '1-1' }] }],
    ['checks: an array is needed', { checks: absent }],
    ['checks: each must be an object', { checks: ['bad/a'] }],
    ['writes: each must be an object', { writes: [null] }],
    ['did you mean checks', { check: [absent] }],
    ["'put', 'delete' or 'increment'", { writes: [put('bad/a'), { type: 'set', key: 'bad/b', value: 1 }] }],
    ['value', { writes: [put('bad/a'), { type: 'put', key: 'bad/b' }] }],
    ['key', { writes: [put('bad/a'), { type: 'delete' }] }],
    ['ttlMs', { writes: [{ ...put('bad/a'), ttlMs: -1 }] }],
    ['only one', { writes: [{ ...put('bad/a'), ttlMs: 1_000, keepTtl: true }] }],
    ['writes[1]: ttlMs', { writes: [put('bad/a'), { type: 'delete', key: 'bad/b', ttlMs: 1_000 }] }],
    ['ifAbsent', { writes: [{ ...put('bad/a'), ifAbsent: true }] }],
  ])('refuses a bad commit, and names the cause: %s', async (message, commit) => {
    await expect(store.commit({ writes: [put('bad/c')], ...commit })).rejects.toThrow(message);
    expect(await keysUnder('bad/')).toEqual([]);
  });

  it('a watch tells of committed writes only', async () => {
    const watch = store.watch({ prefix: 'told/' });
    expect((await watch.next()).value).toMatchObject({ type: 'synced' });
    await store.commit({
      checks: [{ key: 'told/x', ifVersion: { timestamp: 1, node: 1 } }],
      writes: [put('told/refused')],
    });
    await putAll(['told/a', 'told/b'], 'new');
    const told = [(await watch.next()).value, (await watch.next()).value];
    expect(told).toEqual(
      expect.arrayContaining(['told/a', 'told/b'].map((key) => expect.objectContaining(put(key)))),
    );
    await watch.return();
  });
});

it('a client refuses too many keys or bytes before it sends anything', async () => {
  const stopped = await testCluster({ nodes: 1, time: 'ticking' });
  stopped.nodes[0]!.kill();
  const client = stopped.client({ valueEncoding: 'json' });
  const many = keysOf('key', commitKeysMax + 1).map((key) => put(key));
  const large = keysOf('key', 4).map((key) => put(key, 'v'.repeat(commitBytesMax / 4)));
  const long = keysOf('key', 977).map((key) => put(key.padEnd(1_024)));
  for (const [writes, message, isTooLarge] of [
    [many, 'at most 1024 keys', true],
    [large, 'at most 9000000 bytes of keys and values', true],
    [long, 'at most 1000000 bytes in the keys', true],
    [[put('a'), put('a')], 'at most one write', false],
    [[put('a', 'v'.repeat(2 ** 23))], 'value', false],
  ] as const) {
    const error = await client.commit({ writes }).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject(refusal(message));
    expect(isCommitTooLarge(error)).toBe(isTooLarge);
  }
  await stopped.stop();
});
