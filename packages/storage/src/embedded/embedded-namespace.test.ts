/** namespace-isolation.test.ts in apps/workspace-checks compares each method with hand-made prefixes. */
import { describe, expect, it } from '@jest/globals';

import { open } from './open.js';
import type { Namespace } from './store.js';

describe('a namespace of an embedded store', () => {
  it('has the prefix of a client, and refuses the same names', async () => {
    const store = await open(':memory:');
    expect(store.prefix).toBe('');
    expect(store.namespace('tenant', 0).namespace('a/b', -7).typed().prefix).toBe('tenant:0:a/b:-7:');
    for (const name of [undefined, '', 'a:b', 1.5, '\ud800', 'p'.repeat(256)])
      expect(() => store.namespace(name as never)).toThrow(/^namespace: |surrogate/);
  });

  it('lacks the methods about the whole store', async () => {
    const space = (await open(':memory:')).namespace('n');
    expect(
      ['backup', 'snapshot', 'stats', 'unref', 'close', Symbol.asyncDispose].filter((name) => name in space),
    ).toEqual([]);
  });

  it.each(['n', 'é'])('counts the prefix %p towards keyBytesMax', async (name) => {
    const space = (await open(':memory:', { keyBytesMax: 10 })).namespace(name);
    const longest = 'k'.repeat(10 - Buffer.byteLength(space.prefix));
    await space.put(longest, 'v');
    await expect(space.put(`${longest}k`, 'v')).rejects.toThrow(
      'a key of 11 bytes with the prefix of its namespace exceeds keyBytesMax 10',
    );
  });

  it.each([
    ['binary', Uint8Array.of(0xff, 0xff)],
    ['view', Uint8Array.of(0xff, 0xff)],
    ['json', ['a', 1]],
    [{ name: 'integer', encode: String, decode: Number }, 7],
  ] as const)('lists, watches and clears keys of the encoding %p', async (keyEncoding, key) => {
    const store = await open<'json'>(':memory:', { keyEncoding: keyEncoding as never });
    const space = store.namespace('n');
    await store.namespace('n;').put(key, 'foreign');
    await space.put(key, 'v');
    expect([...space.entries({ reverse: true })]).toEqual([[key, 'v']]);
    expect((await space.watch({ prefix: '' }).next()).value).toMatchObject({ key, value: 'v' });
    expect(await space.clear()).toBe(1);
    expect(store.stats().keys).toBe(1);
    await store.close();
  });

  it("shares the store's queues, versions and watches, and ends with the store", async () => {
    const store = await open(':memory:');
    const space = () => store.namespace('n');
    let runs = 0;
    const count = () => Promise.resolve(String((runs += 1)));
    await Promise.all(Array.from({ length: 20 }, () => space().update('count', count)));
    expect(runs).toBe(20);
    expect(space().getEntry('count')).toEqual(store.getEntry('n:count'));

    const watch = space().watch({ key: 'absent' });
    await watch.next();
    await store.close();
    await expect(watch.next()).rejects.toMatchObject({ code: 'closed' });
    expect(() => space().get('count')).toThrow('closed');
  });

  it('has views that show the same state as those of its neighbours', async () => {
    const store = await open(':memory:');
    const [a, b] = [store.namespace('a'), store.namespace('b')];
    await a.put('k', 'old');
    const views = [a.view(), b.view()];
    await a.transaction((tx) => {
      tx.delete('k');
      b.in(tx).put('k', 'new');
    });
    expect(views.map((view) => [...view.entries()])).toEqual([[['k', 'old']], []]);
  });
});

describe('in(tx) of an embedded store', () => {
  it('uses the keys of its receiver, whichever namespace has begun the transaction', async () => {
    const store = await open(':memory:');
    await store.namespace('a').transaction((tx) => {
      tx.put('k', '1');
      store.namespace('b').typed().in(tx).put('k', 2);
      store.typed().in(tx).put('k', 3);
      store.in(tx).put('root', '4');
    });
    expect(store.getMany(['a:k', 'b:k', 'k', 'root'])).toEqual(['1', '2', '3', '4']);
  });

  it('refuses a namespace of another store, typed or not', async () => {
    const [store, other] = [await open(':memory:'), await open(':memory:')];
    for (const foreign of [other, other.namespace('n'), other.namespace('n').typed()])
      await expect(store.transaction((tx) => foreign.in(tx))).rejects.toThrow('another client or store');
  });
});

describe('an error of an embedded namespace', () => {
  const long = 'k'.repeat(2_000);
  const decode = (bytes: Buffer) => {
    if (bytes.length === 0) throw new Error('empty');
    return String(bytes);
  };
  const put = (key: string) => ({ type: 'put', key, value: 'v' }) as const;

  async function throwErrorOfEvent(space: Namespace) {
    for await (const event of space.watch({ key: 'bad' })) if (event.type === 'put') throw event.error!;
  }

  it.each<[string, string, (space: Namespace) => unknown]>([
    ['get', 'bad', (space) => space.get('bad')],
    ['get', 'bad', (space) => space.view().get('bad')],
    ['get', 'text', (space) => space.typed().get('text')],
    ['getEntry', 'bad', (space) => space.getEntry('bad')],
    ['getMany', 'bad', (space) => space.getMany(['text', 'bad', 'absent'])],
    ['has', 'long', (space) => space.has(long)],
    ['getMany', 'long', (space) => space.getMany(['text', long, 'absent'])],
    ['put', 'long', (space) => space.put(long, 'v')],
    ['put', 'bad', (space) => space.put('bad', 'v', { ifAbsent: true })],
    ['delete', 'long', (space) => space.delete(long)],
    ['touch', 'long', (space) => space.touch(long, { keepTtl: false })],
    ['increment', 'text', (space) => space.increment('text')],
    ['update', 'bad', (space) => space.update('bad', () => 'v')],
    ['batch', 'long', (space) => space.batch([put('a'), put(long), put('b')])],
    ['commit', 'long', (space) => space.commit({ writes: [put('a'), put(long)] })],
    ['tx.get', 'bad', (space) => space.transaction((tx) => tx.get('bad'))],
    ['entries', 'bad', (space) => [...space.entries()]],
    ['values', 'bad', (space) => [...space.typed().values()]],
    ['watch', 'bad', throwErrorOfEvent],
  ])(
    'of %s names the %s key and the prefix, and has neither in its message',
    async (operation, name, call) => {
      const store = await open(':memory:', { valueEncoding: { name: 'picky', encode: String, decode } });
      await store.batch([{ ...put('secret:bad'), value: '' }, put('secret:text')]);
      const run = async () => await call(store.namespace('secret') as never);
      const error = (await run().catch((thrown: unknown) => thrown)) as Error;
      await store.close();
      expect(error).toMatchObject({ operation, key: name === 'long' ? long : name, prefix: 'secret:' });
      expect(Object.keys(error)).not.toContain('prefix');
      expect(error.message).not.toMatch(/secret|kkk/);
    },
  );

  it.each<[string, (space: Namespace) => unknown]>([
    ['namespace', (space) => space.namespace('a:b')],
    ['keys', (space) => space.keys({ limit: -1 })],
    ['entries', (space) => [...space.entries()]],
    ['view', (space) => space.view()],
    ['watch', (space) => space.watch({} as never)],
    ['clear', (space) => space.clear()],
    ['batch', (space) => space.batch([put('a')])],
    ['transaction', (space) => space.transaction(() => undefined)],
  ])('of %s has the prefix if it concerns no key', async (operation, call) => {
    const store = await open(':memory:');
    await store.close();
    const run = async () => await call(store.namespace('n'));
    await expect(run()).rejects.toMatchObject({ operation, prefix: 'n:' });
  });

  it('has the bytes of a key that a range cannot decode', async () => {
    const space = (await open(':memory:', { keyEncoding: 'json' })).namespace('n');
    await space.namespace('inner').put(1, 'v');
    expect(() => [...space.keys()]).toThrow(expect.objectContaining({ key: Buffer.from('inner:1') }));
  });

  it('begins its message with the place of the write that has failed a batch', async () => {
    const space = (await open(':memory:')).namespace('n');
    await expect(space.batch([put('a'), put(long)])).rejects.toThrow(/^writes\[1\]: a key of 2002 bytes/);
    await expect(space.batch([put('a'), put(7 as never)])).rejects.toThrow(/^writes\[1\]: key: a string/);
  });
});
