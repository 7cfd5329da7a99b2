/** namespace-isolation.test.ts tests each method, and typed-signatures.ts the types. */
import { execFileSync } from 'node:child_process';
import { promisify } from 'node:util';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { KvClient } from '@kv/client';
import { KvKeyv } from '@kv/keyv';
import { KvSessionStore } from '@kv/session';
import { testCluster, type TestCluster } from '@kv/simulator';
import { open } from '@kv/storage';
import { kvDriver } from '@kv/unstorage';

let cluster: TestCluster;
let client: KvClient;
beforeEach(async () => {
  cluster = await testCluster({ nodes: 1, time: 'ticking' });
  client = cluster.client();
});
afterEach(() => cluster.stop());

const first = async <Item>(items: AsyncIterable<Item>): Promise<unknown> =>
  (await items[Symbol.asyncIterator]().next()).value;

describe('a namespace', () => {
  it('has a colon after each name in its prefix', () => {
    expect(client.prefix).toBe('');
    expect(client.namespace('tenant').typed().prefix).toBe('tenant:');
    expect(client.namespace('tenant', 0).namespace('a/b', -7).prefix).toBe('tenant:0:a/b:-7:');
  });

  it.each([undefined, null, '', 'a:b'])('refuses the name %p, and shows how to escape an id', (id) => {
    expect(() => client.namespace('tenant', id as never)).toThrow('encodeURIComponent(id)');
  });

  it('does not advise to escape an object, which would give all tenants one name', () => {
    expect(() => client.namespace('tenant', { id: 1 } as never)).toThrow(/not object$/);
  });

  it.each([1.5, NaN, 2 ** 53])('refuses the number %p as a name', (id) => {
    expect(() => client.namespace('tenant', id)).toThrow('safe integer');
  });

  it('has a prefix of at most 256 bytes, which counts towards the length of a key', async () => {
    const longest = client.namespace('p'.repeat(255));
    expect(() => longest.namespace(1)).toThrow('258 bytes, 256 are allowed');
    await longest.put('k'.repeat(768), 'v');
    await expect(longest.put('k'.repeat(769), 'v')).rejects.toThrow('prefix of its namespace has 1025 bytes');
  });

  it.each([
    ['binary', Uint8Array.of(0xff, 0xff), Buffer.from('n:\xff\xff', 'latin1')],
    ['json', ['a', 1], Buffer.from('n:["a",1]')],
  ] as const)('puts its prefix before the bytes of a %s key', async (keyEncoding, key, stored) => {
    const space = cluster.client({ keyEncoding }).namespace('n');
    await space.put(key, 'v');
    expect(await first(space.keys())).toEqual(key);
    expect((await space.mirror({ prefix: '' })).get(key)).toBe('v');
    expect(await cluster.client({ keyEncoding: 'binary' }).get(stored)).toBe('v');
  });

  it('names an unreadable entry of a range by the key that skips it', async () => {
    await client.put('n:bad', '{');
    const typed = client.namespace('n').typed();
    await expect(first(typed.entries())).rejects.toMatchObject({ key: 'bad' });
    await expect(first(typed.scan())).rejects.toMatchObject({ key: 'bad' });
  });

  it("shares the client's queues of updates and locks, and ends with the client", async () => {
    const space = () => client.namespace('n');
    let runs = 0;
    await Promise.all(Array.from({ length: 20 }, () => space().update('count', () => String((runs += 1)))));
    expect(runs).toBe(20);
    const lock = await space().lock('job');
    await expect(client.lock('n:job', { timeoutMs: 50 })).rejects.toThrow('an earlier call of this client');
    await client.close();
    expect(lock.signal.aborted).toBe(true);
    await expect(space().get('count')).rejects.toMatchObject({ code: 'closed' });
  });

  it('deletes its held locks with clear', async () => {
    await client.namespace('n').lock('job');
    expect(await client.namespace('n').clear()).toBe(1);
    expect(await cluster.client().tryLock('n:job')).toBeDefined();
  });
});

describe('in(tx)', () => {
  it('uses the keys of its receiver, whichever namespace has begun the transaction', async () => {
    await client.namespace('a').transaction((tx) => {
      tx.put('k', '1');
      client.namespace('b').in(tx).put('k', '2');
      client.typed().in(tx).put('k', 3);
      cluster.client().typed().in(tx).put('lent', 4);
    });
    expect(await client.getMany(['a:k', 'b:k', 'k', 'lent'])).toEqual(['1', '2', '3', '4']);
  });

  it('refuses a namespace of another client, typed or not', async () => {
    const other = cluster.client();
    for (const foreign of [other, other.namespace('n'), other.namespace('n').typed()])
      await expect(client.transaction((tx) => foreign.in(tx))).rejects.toThrow('belongs to another client');
  });

  it("of a typed client without a namespace keeps the key encoding of the transaction's store", async () => {
    await cluster.client({ keyEncoding: 'json' }).transaction((tx) => client.typed().in(tx).put('k', 1));
    expect(await client.get('"k"')).toBe('1');
    const store = await open(':memory:');
    await store.transaction((tx) => client.typed().in(tx).put('k', 2));
    expect(store.get('k')).toBe('2');
    await store.close();
  });
});

describe('a client with members of its own', () => {
  it('keeps a prefix that a subclass has as a getter or a method', () => {
    const Base = KvClient as new (endpoints: string) => object;
    class WithGetter extends Base {
      get prefix() {
        return 'mine:'.toUpperCase();
      }
    }
    class WithMethod extends Base {
      prefix(key: string) {
        return `mine:${key}`;
      }
    }
    expect(new WithGetter('127.0.0.1:1').prefix).toBe('MINE:');
    expect(new WithMethod('127.0.0.1:1').prefix('k')).toBe('mine:k');
  });

  it('runs transactions and adapters on the same stored keys if it assigns prefix, namespace and in', async () => {
    const own = Object.assign(cluster.client(), { prefix: 'mine:', namespace: 'shop', in: 'eu' });
    await own.transaction((tx) => tx.put('k', 'v'));
    expect(await client.get('k')).toBe('v');
    const long = 'k'.repeat(3000);
    await new KvKeyv(client).set(long, 'v');
    expect(await new KvKeyv(own).get(long)).toBe('v');
  });

  it('runs adapters behind a Proxy that takes each property for a method', async () => {
    const proxy = new Proxy(client, { get: (target, name) => target[name as 'get'].bind(target) });
    await new KvKeyv(proxy).set('k', 'v');
    expect(await new KvKeyv(client).get('k')).toBe('v');
  });

  it('is bypassed by its namespaces', async () => {
    Object.assign(client, { prefix: 'mine:', put: () => Promise.reject(new Error('overridden')) });
    await client.namespace('n').put('k', 'v');
    expect(await client.get('n:k')).toBe('v');
  });
});

describe('adapters', () => {
  const lengths = [5, 1008, 1009, 1016, 3000];
  it.each(lengths.flatMap((length) => [[length, 'client'] as const, [length, 'store'] as const]))(
    'store a key of %i bytes in a namespace of a %s as with their option prefix',
    async (length, kind) => {
      const root = kind === 'client' ? client : await open(':memory:');
      const space = root.namespace('größe');
      const key = 'k'.repeat(length);
      await kvDriver(space).setItem(key, 'item', {});
      expect(await kvDriver(root, { prefix: 'größe:storage:' }).getItem(key)).toBe('item');
      expect(await kvDriver(space).getKeys('')).toEqual([key]);

      await new KvKeyv(space).set(key, 'cached');
      expect(await new KvKeyv(root, { prefix: 'größe:cache:' }).get(key)).toBe('cached');

      const inside = new KvSessionStore(space);
      const outside = new KvSessionStore(root, { prefix: 'größe:session:' });
      await promisify(inside.set.bind(inside))(key, { cookie: { originalMaxAge: null } });
      expect(await promisify(outside.get.bind(outside))(key)).toHaveProperty('cookie');
      await root.close();
    },
  );

  it('warn at once of a typed client, and still store and clear through it', () => {
    // A warning goes to the real process, which jest hides from a test.
    const program = `
      import { KvSessionStore } from '@kv/session';
      import { testCluster } from '@kv/simulator';
      process.on('warning', ({ code }) => console.log(code));
      const cluster = await testCluster({ nodes: 1, time: 'ticking' });
      const sessions = new KvSessionStore(cluster.client().typed());
      const call = (method, ...given) => new Promise((resolve) => sessions[method](...given, (error, result) => resolve(error ?? result)));
      await call('set', 'id', { cookie: {}, user: 'ada' });
      console.log((await call('get', 'id')).user);
      await call('clear');
      console.log(await call('length'));
      await cluster.stop();`;
    const output = execFileSync(process.execPath, ['--no-warnings', '--input-type=module', '-e', program], {
      cwd: import.meta.dirname,
    });
    expect(String(output)).toMatch(/KV_TYPED_STORE\nada\n0\n/);
  });
});
