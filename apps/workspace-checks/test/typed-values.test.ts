/** A typed client and a typed store behave alike. typed-signatures.ts tests their types. */
import { inspect } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { deleteKey, type KvClient, type StandardSchema, unknown } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { deleteKey as deleteKeyOfStore, open, unknown as unknownOfStore } from '@kv/storage';
import { type } from 'arktype';
import * as v from 'valibot';
import { z } from 'zod';

const Cart = z.object({ items: z.array(z.object({ count: z.number() })) });
const cartOf = (count: number) => ({ items: [{ count }] });
const badText = '{"items":[{"count":"two"}]}';
const badCart = JSON.parse(badText) as never;
const misfit = (facts: object = {}) => ({
  code: 'invalid-argument',
  message: expect.stringMatching(/does not fit the schema: value\.items\[0\]\.count: /),
  ...facts,
});

/** Turns what the embedded store throws at once into a rejection. */
const attempt = async (act: () => unknown): Promise<unknown> => await act();

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});
afterAll(() => cluster.stop());

describe.each<[string, () => unknown]>([
  ['the embedded store', () => open(':memory:')],
  ['a client', () => cluster.client()],
])('typed values on %s', (_, create) => {
  /** Every read is awaited, so the client's type describes both. */
  let store: KvClient;
  beforeAll(async () => {
    store = (await create()) as KvClient;
  });
  afterAll(() => store.close());

  it('stores JSON although the encoding is utf8, and lists it in key order', async () => {
    const points = store.typed<{ x: number }>();
    await points.put('point:2', { x: 2 }, { ttlMs: 600_000 });
    await points.put('point:1', { x: 1 });
    expect(await store.get('point:1')).toBe('{"x":1}');
    expect(await points.getEntry('point:2')).toMatchObject({
      value: { x: 2 },
      expiresAtMs: expect.any(Number),
    });
    expect(await points.getMany(['point:2', 'point:3'])).toEqual([{ x: 2 }, undefined]);
    expect(await all(points.values({ prefix: 'point:' }))).toEqual([{ x: 1 }, { x: 2 }]);
    await points.delete('point:2');
    expect(await all(points.entries({ prefix: 'point:' }))).toEqual([['point:1', { x: 1 }]]);
    expect(await all(points.keys({ prefix: 'point:' }))).toEqual(['point:1']);
  });

  it('suggests typed() and the JSON encoding when an object is put as text', async () => {
    await expect(store.put('object', {} as never)).rejects.toThrow(
      "not object; to store JSON, use typed() or the option valueEncoding: 'json'",
    );
  });

  it('writes on conditions, and returns typed entries', async () => {
    const carts = store.typed(Cart);
    await carts.put('if', cartOf(1), { ifAbsent: true, ttlMs: 600_000 });
    const current = (await carts.getEntry('if'))!;
    expect(await carts.put('if', cartOf(2), { ifAbsent: true })).toEqual({ applied: false, current });
    const result = await carts.put('if', cartOf(3), { ifVersion: current.version, keepTtl: true });
    expect(result).toMatchObject({ applied: true, previous: cartOf(1) });
    expect(await carts.getEntry('if')).toMatchObject({ value: cartOf(3), expiresAtMs: current.expiresAtMs });
    expect(await carts.delete('if', { ifVersion: current.version })).toMatchObject({ applied: false });
  });

  it('takes null for a value, and not for an absent key', async () => {
    const names = store.typed(z.string().nullable());
    expect(await names.update('null', () => null)).toBeNull();
    expect(await names.get('null')).toBeNull();
    expect(await names.transaction((tx) => tx.get('null'))).toBeNull();
    const { version } = (await names.getEntry('null'))!;
    expect(await names.put('null', 'Ada', { ifVersion: version })).toMatchObject({ previous: null });
  });

  it.each<[string, StandardSchema]>([
    ['zod', Cart],
    ['valibot', v.object({ items: v.array(v.object({ count: v.number() })) })],
    ['arktype', type({ items: type({ count: 'number' }).array() })],
  ])('checks reads and writes with %s, and names the key and the place', async (key, schema) => {
    const carts = store.typed(schema);
    await carts.put(key, cartOf(1));
    await expect(carts.put(key, badCart)).rejects.toMatchObject(misfit({ key, outcome: 'not-applied' }));
    expect(await carts.get(key)).toEqual(cartOf(1));
    await store.put(key, badText);
    await expect(attempt(() => carts.get(key))).rejects.toMatchObject(misfit({ key, operation: 'get' }));
  });

  it('never takes a value that does not fit for an absent key', async () => {
    const [carts, key] = [store.typed(Cart), 'bad:1'];
    await store.put(key, badText);
    const refused = misfit({ key, outcome: 'not-applied' });
    await expect(attempt(() => carts.getEntry(key))).rejects.toMatchObject(misfit({ key }));
    await expect(carts.update(key, () => cartOf(1))).rejects.toMatchObject(refused);
    await expect(carts.put(key, cartOf(1), { ifAbsent: true })).rejects.toMatchObject(refused);
    await expect(carts.transaction((tx) => tx.get(key))).rejects.toMatchObject(misfit({ key }));
    for (const range of [carts.entries({ prefix: 'bad:' }), carts.values({ prefix: 'bad:' })]) {
      const error = (await all<unknown>(range).catch((reason: unknown) => reason)) as Error & {
        key?: string;
      };
      expect(error).toMatchObject(misfit());
      expect(error.key ?? error.message).toContain(key);
    }
    const watch = carts.watch({ key });
    expect((await watch.next()).value).toMatchObject({ type: 'put', key, error: misfit() });
    await watch.return();
    expect(await carts.has(key)).toBe(true);
    expect(await store.get(key)).toBe(badText);
  });

  it('replaces and deletes a value that does not fit', async () => {
    const [carts, key] = [store.typed(Cart), 'mend'];
    const spoil = async () => {
      await store.put(key, badText);
      return { ifVersion: (await store.getEntry(key))!.version };
    };
    const applied = { applied: true, previous: unknown };
    expect(await carts.put(key, cartOf(1), await spoil())).toMatchObject(applied);
    expect(await carts.delete(key, await spoil())).toMatchObject(applied);
    await spoil();
    await carts.put(key, cartOf(2));
    expect(await carts.get(key)).toEqual(cartOf(2));
    await spoil();
    await carts.delete(key);
    expect(await carts.has(key)).toBe(false);
  });

  it('deletes in an update only for deleteKey, and refuses a forgotten return', async () => {
    const [carts, key] = [store.typed(Cart), 'update'];
    await carts.put(key, cartOf(1));
    for (const forgetful of [() => undefined, () => Promise.resolve()])
      await expect(carts.update(key, forgetful as never)).rejects.toThrow(
        'return the next value, or deleteKey',
      );
    await expect(carts.update(key, () => badCart)).rejects.toMatchObject(misfit({ outcome: 'not-applied' }));
    expect(await carts.get(key)).toEqual(cartOf(1));
    await expect(carts.update(key, () => Promise.resolve(deleteKey))).resolves.toBeUndefined();
    expect(await carts.has(key)).toBe(false);
  });

  it('lets the updates of several types take turns with those of the store', async () => {
    let calls = 0;
    const addOne = (count: number | string = 0) => Promise.resolve((calls += 1) && Number(count) + 1);
    await Promise.all([
      store.typed<number>().update('turns', addOne),
      store.update('turns', async (text) => String(await addOne(text))),
      store.typed(z.number()).update('turns', addOne),
    ]);
    expect([await store.get('turns'), calls]).toEqual(['3', 3]);
  });

  it('reads and writes several types in one transaction, all or nothing', async () => {
    const [carts, totals] = [store.typed(Cart), store.typed<number>()];
    await carts.transaction(async (tx) => {
      tx.put('tx:cart', cartOf(4));
      totals.in(tx).put('tx:total', (await tx.get('tx:cart'))!.items[0]!.count);
    });
    const failing = store.transaction(async (tx) => {
      totals.in(tx).put('tx:total', 5);
      expect(await tx.get('tx:total')).toBe('5');
      carts.in(tx).put('tx:cart', badCart);
    });
    await expect(failing).rejects.toMatchObject(misfit({ key: 'tx:cart', outcome: 'not-applied' }));
    expect([await carts.get('tx:cart'), await totals.get('tx:total')]).toEqual([cartOf(4), 4]);
    expect(() => carts.in(store as never)).toThrow(
      "in: the argument tx of a transaction's function is needed",
    );
  });

  it('runs a transaction again if a key that was read with a type was changed', async () => {
    const totals = store.typed<number>();
    await store.transaction(async (tx) => {
      const total = await totals.in(tx).get('conflict');
      if (total === undefined) await totals.put('conflict', 10);
      totals.in(tx).put('conflict', (total ?? 0) + 1);
    });
    expect(await totals.get('conflict')).toBe(11);
  });

  it('stores what was given with its defaults, and applies transforms once when it reads', async () => {
    const tags = z.string().transform((text) => text.split(','));
    const posts = store.typed(z.object({ tags, likes: z.number().default(0) }));
    await posts.put('post', { tags: 'a,b' });
    expect(await store.get('post')).toBe('{"tags":"a,b","likes":0}');
    const updated = await posts.update('post', (post) => ({
      tags: post!.tags.join(),
      likes: post!.likes + 1,
    }));
    expect([updated, await posts.get('post')]).toEqual(Array(2).fill({ tags: ['a', 'b'], likes: 1 }));
  });

  let ids = 0;
  const newId = () => `id${(ids += 1)}`;
  const Line = z.object({ id: z.string().default(newId) });

  it.each<[string, StandardSchema<object>]>([
    ['zod', Line],
    ['valibot', v.object({ id: v.optional(v.string(), newId) })],
    ['arktype', type({ id: ['string', '=', newId] })],
  ])('keeps a default that %s has generated, by whichever call it was written', async (name, schema) => {
    const lines = store.typed(schema);
    await lines.put(`${name}:put`, {});
    await lines.transaction((tx) => tx.put(`${name}:transaction`, {}));
    const updated = await lines.update(`${name}:update`, () => ({}));
    const values = await all(lines.values({ prefix: `${name}:` }));
    expect(values).toEqual(Array(3).fill({ id: expect.any(String) }));
    expect(await all(lines.values({ prefix: `${name}:` }))).toEqual(values);
    expect(values[2]).toEqual(updated);
  });

  const User = z.object({ name: z.string(), pets: z.array(z.object({ name: z.string() })).optional() });
  const refusal = (text: string) => ({
    code: 'invalid-argument',
    outcome: 'not-applied',
    message: expect.stringContaining(text),
  });

  it('stores no field that the schema strips, by whichever call it is written', async () => {
    const space = store.namespace('stripped');
    const [users, body] = [space.typed(User), { name: 'Ada', password: 'secret' }];
    await users.put('put', body);
    await users.put('if', body, { ifAbsent: true });
    await users.update('update', () => body);
    await users.transaction((tx) => tx.put('transaction', body));
    expect(await all(space.values())).toEqual(Array(4).fill('{"name":"Ada"}'));
  });

  it.each([
    ['Date', new Date(0)],
    ['Buffer', Buffer.from('a')],
    ['URL', new URL('http://localhost/')],
  ])('refuses a %s without a schema, but takes an undefined property', async (name, part) => {
    const values = store.typed();
    const refused = refusal(`value.parts[0]: JSON cannot hold this ${name}`);
    await expect(values.put('exact', { parts: [part] })).rejects.toMatchObject(refused);
    await expect(values.update('exact', () => ({ parts: [part] }))).rejects.toMatchObject(refused);
    await expect(values.transaction((tx) => tx.put('exact', { parts: [part] }))).rejects.toMatchObject(
      refused,
    );
    await values.put('exact', { part: undefined });
    expect(await store.get('exact')).toBe('{}');
  });

  it('refuses to write a Date that it could not read back', async () => {
    await expect(store.typed(z.date()).put('date', new Date(0))).rejects.toThrow(
      'the value, as JSON, does not fit',
    );
    const dates = store.typed(z.coerce.date());
    await dates.put('date', new Date(0));
    expect(await dates.get('date')).toEqual(new Date(0));
  });

  const broken = (): never => {
    throw new Error('broken');
  };
  it.each<[string, StandardSchema, string]>([
    ['is asynchronous', z.number().refine(() => Promise.resolve(true)), 'the schema returned a promise'],
    [
      'comes from Yup, which always returns a promise',
      { '~standard': { version: 1, vendor: 'yup', validate: (value) => Promise.resolve({ value }) } },
      'because Yup checks a Standard Schema only asynchronously',
    ],
    ['rejects', z.number().transform(broken), 'the schema returned a promise'],
    ['throws', v.pipe(v.number(), v.transform(broken)), 'made the schema throw: Error: broken'],
    ['returns undefined', z.number().transform(() => undefined), 'would look like an absent key'],
  ])('fails clearly with a schema that %s', async (key, schema, message) => {
    await store.put(key, '1');
    await expect(attempt(() => store.typed(schema).get(key))).rejects.toThrow(message);
    await expect(store.typed(schema).put(key, 2)).rejects.toThrow(message);
    await store.typed(schema).delete(key);
  });

  it('names only the first three issues, and refuses an argument that is no schema', async () => {
    await expect(store.typed(z.array(z.string())).put('many', [1, 2, 3, 4, 5] as never)).rejects.toThrow(
      /value\[2\]: [^;]+; and 2 more$/,
    );
    expect(() => store.typed({} as never)).toThrow('typed: a Standard Schema is needed');
  });
});

describe.each<[string, () => unknown]>([
  ['the embedded store', () => open(':memory:', { valueEncoding: 'json' })],
  ['a client', () => cluster.client({ valueEncoding: 'json' })],
])("the encoding 'json' on %s", (_, create) => {
  it('stores a Date as text, and does not round a stored integer in an update', async () => {
    const store = (await create()) as KvClient<'utf8', 'json'>;
    await store.put('json', { at: new Date(0) });
    expect(await store.get('json')).toEqual({ at: '1970-01-01T00:00:00.000Z' });
    // JavaScript writes no such integer, but a counter holds one.
    await store.increment('json:large', 9_007_199_254_740_993n);
    await expect(store.update('json:large', (old) => old)).rejects.toThrow('would round it');
    await store.close();
  });
});

describe('a typed client alone', () => {
  it('checks a large previous value only when it is read, and copies and prints it like a small one', async () => {
    let checks = 0;
    const texts = cluster.client().typed(z.string().refine(() => (checks += 1)));
    const large = 'a'.repeat(2000);
    await texts.put('large', large);
    const result = await texts.put('large', 'b');
    expect(checks).toBe(2);
    expect({ ...result }).toEqual({ version: result.version, previous: large });
    expect(inspect(result)).toContain(large);
    expect([result.applied, checks]).toEqual([true, 3]);
  });

  it('gives each item of getMany and putMany its own error, and checks a scan', async () => {
    const client = cluster.client();
    const carts = client.typed(Cart);
    await expect(
      carts.putMany([
        ['many:1', cartOf(1)],
        ['many:2', badCart],
      ]),
    ).rejects.toMatchObject({
      results: [{ previous: undefined }, misfit({ key: 'many:2', outcome: 'not-applied' })],
    });
    expect(await all(carts.scan({ prefix: 'many:' }))).toMatchObject([{ key: 'many:1', value: cartOf(1) }]);
    await client.put('many:2', badText);
    await expect(carts.getMany(['many:1', 'many:2'])).rejects.toMatchObject({
      results: [cartOf(1), misfit({ key: 'many:2' })],
    });
    await expect(all(carts.scan({ prefix: 'many:' }))).rejects.toMatchObject(misfit());
    expect((await carts.put('many:2', cartOf(2))).previous).toBe(unknown);
  });

  it('touches and deletes many keys, also those whose value does not fit', async () => {
    const client = cluster.client();
    const carts = client.typed(Cart);
    await Promise.all([carts.put('old:good', cartOf(1)), client.put('old:bad', badText)]);
    const keys = ['old:good', 'old:bad', 'old:absent'];
    expect(await Promise.all(keys.map((key) => carts.touch(key, { ttlMs: 60_000 })))).toEqual([
      true,
      true,
      false,
    ]);
    expect(await carts.getEntry('old:good')).toMatchObject({
      value: cartOf(1),
      expiresAtMs: expect.any(Number),
    });
    expect(await carts.deleteMany(keys)).toMatchObject([
      { previous: cartOf(1) },
      { previous: unknown },
      { previous: undefined },
    ]);
    expect(await all(carts.keys({ prefix: 'old:' }))).toEqual([]);
  });

  it('keeps a key that does not fit in a mirror, and throws for its value until it is replaced', async () => {
    const client = cluster.client();
    const carts = client.typed(Cart);
    await Promise.all([carts.put('mirror:good', cartOf(1)), client.put('mirror:bad', badText)]);
    const mirror = await carts.mirror({ prefix: 'mirror:' });
    expect(mirror.get('mirror:good')).toEqual(cartOf(1));
    expect([mirror.has('mirror:bad'), [...mirror.keys()].length]).toEqual([true, 2]);
    for (const read of [
      () => mirror.get('mirror:bad'),
      () => mirror.getEntry('mirror:bad'),
      () => [...mirror],
    ])
      await expect(attempt(read)).rejects.toMatchObject(misfit({ key: 'mirror:bad' }));

    const changed = new Promise((resolve) =>
      mirror.onChange((event) => event.type === 'put' && resolve(event)),
    );
    await carts.put('mirror:bad', cartOf(2));
    await changed;
    expect(mirror.get('mirror:bad')).toEqual(cartOf(2));
    mirror.close();
  });
});

describe('a typed store alone', () => {
  it('shows a write at once, and applies no part of a batch with a value that does not fit', async () => {
    const store = await open(':memory:', { valueEncoding: 'view' });
    const carts = store.typed(Cart);
    void carts.put('a', cartOf(1));
    void carts.update('b', () => cartOf(2));
    carts.put('ignored', badCart).catch(() => undefined);
    expect(carts.getMany(['a', 'b'])).toEqual([cartOf(1), cartOf(2)]);

    const batch = carts.batch([
      { type: 'delete', key: 'a' },
      { type: 'put', key: 'b', value: badCart },
    ]);
    await expect(batch).rejects.toMatchObject(misfit({ key: 'b', outcome: 'not-applied' }));
    await carts.batch([{ type: 'put', key: 'b', value: cartOf(3) }]);
    expect([...carts.values()]).toEqual([cartOf(1), cartOf(3)]);

    await store.put('c', badText);
    await expect(attempt(() => carts.getMany(['a', 'c']))).rejects.toMatchObject(misfit({ key: 'c' }));
    await store.close();
  });

  it('has the same symbols as the client', () => {
    expect([deleteKeyOfStore, unknownOfStore]).toEqual([deleteKey, unknown]);
  });
});
