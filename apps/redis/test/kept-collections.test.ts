import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { KvError } from '@kv/client';

import { optionsOf } from '../src/command-line.js';
import { decodedValueBytesMin, keptValueBytesMin, sliceMs } from '../src/limits.js';
import { KeptCollections } from '../src/store/kept-collections.js';
import { Hash, List } from '../src/values/collections.js';
import { encode } from '../src/values/encoding.js';
import { codeOf, createStage, refuse, type Scene, until } from './stage.js';

const stage = createStage();
const padding = 'x'.repeat(keptValueBytesMin);
const smallPadding = 'x'.repeat(decodedValueBytesMin);
const clock = { nowMs: () => 0, monotonicMs: () => 0 };

afterEach(() => void jest.restoreAllMocks());

/** Starts a gateway that has a copy of the hash `k`, whose field `a` is 1. By default the hash is large. */
async function withCopy(filling = padding) {
  await stage.binary().put(Buffer.from('k'), encode('hash', ['a', '1', 'padding', filling]));
  const scene = await stage.scene();
  const client = await scene.connect();
  await client.send('HLEN', 'k');
  await client.send('HLEN', 'k');
  takeCalls(scene);
  return { scene, client };
}

function takeCalls({ calls }: Scene): string[] {
  return calls.splice(0).map(({ method }) => method);
}

test('a large collection is neither fetched nor decoded again, also after a write', async () => {
  const { scene, client } = await withCopy();
  const load = jest.spyOn(Hash.prototype, 'load');

  expect(await client.send('HGET', 'k', 'a')).toBe('$1 1');
  await client.send('HSET', 'k', 'a', 2);
  expect(await client.send('HGET', 'k', 'a')).toBe('$1 2');
  expect(takeCalls(scene)).toEqual(['getMetadata', 'getMetadata', 'put', 'getMetadata']);
  expect((await client.pipeline('MULTI', 'HGET k a', 'GET other', 'EXEC')).at(-1)).toBe('*2 $1 2 $-1');
  expect(load).not.toHaveBeenCalled();
});

test('an atomic read fetches a large collection only after it has changed', async () => {
  const { scene, client } = await withCopy();
  const fetched: boolean[] = [];
  scene.intercept = async (_, proceed) => {
    const entries = (await proceed()) as { value: unknown }[];
    fetched.push(entries[0]!.value !== undefined);
    return entries;
  };
  const read = async () => (await client.pipeline('HGET k a', 'GET b', 'GET c'))[0];

  expect(await read()).toBe('$1 1');
  await stage.binary().put(Buffer.from('k'), encode('hash', ['a', '2', 'padding', padding]));
  expect([await read(), await read()]).toEqual(['$1 2', '$1 2']);
  expect(fetched).toEqual([false, true, false]);
});

test('a small collection is fetched for each command, but not decoded again, also after a write', async () => {
  const { scene, client } = await withCopy(smallPadding);
  const load = jest.spyOn(Hash.prototype, 'load');

  expect(await client.send('HGET', 'k', 'a')).toBe('$1 1');
  await client.send('HSET', 'k', 'a', 2);
  expect(await client.send('HGET', 'k', 'a')).toBe('$1 2');
  expect(takeCalls(scene)).toEqual(['getEntry', 'getEntry', 'put', 'getEntry']);
  expect((await client.pipeline('MULTI', 'HGET k a', 'GET other', 'EXEC')).at(-1)).toBe('*2 $1 2 $-1');
  expect(load).not.toHaveBeenCalled();
});

test('a gateway fetches a collection between two of its writes, which leaves other gateways time for theirs', async () => {
  const { scene, client } = await withCopy();

  for (const value of [2, 3]) await client.send('HSET', 'k', 'a', value);

  expect(takeCalls(scene)).toEqual(['getMetadata', 'put', 'getEntry', 'put']);
});

test('small collections and large strings are read with one call', async () => {
  const { scene, client } = await withCopy();
  await client.pipeline('HDEL k padding', ['SET', 'string', padding]);
  takeCalls(scene);

  for (const key of ['k', 'k', 'string', 'string']) await client.send('TYPE', key);

  expect(takeCalls(scene)).toEqual(Array(4).fill('getEntry'));
});

test('a read does not share a check of the version that began before it arrived', async () => {
  const { scene, client } = await withCopy();
  let release: (() => void) | undefined;
  scene.intercept = async (_, proceed) => {
    const result = await proceed();
    if (release === undefined) await new Promise<void>((resolve) => (release = resolve));
    return result;
  };
  const early = client.send('HGET', 'k', 'a');
  await until(() => release);
  await stage.binary().put(Buffer.from('k'), encode('hash', ['a', '2', 'padding', padding]));

  const late = await (await scene.connect()).send('HGET', 'k', 'a');
  release!();

  expect([await early, late]).toEqual(['$1 1', '$1 2']);
});

describe.each([
  ['large', padding],
  ['small', smallPadding],
])('with the copy of a %s collection', (_, filling) => {
  test.each([
    ['HSET k a 2', '$1 2'],
    ['MULTI,HSET k a 2,SET other 1,EXEC', '$1 2'],
    ['DEL k', '$-1'],
    ['SET k text', '-WRONGTYPE'],
  ])('a read sees what another gateway did with %s', async (commands, reply) => {
    const { client } = await withCopy(filling);

    await (await (await stage.scene()).connect()).pipeline(...commands.split(','));

    expect(await client.send('HGET', 'k', 'a')).toContain(reply);
  });

  test('a kept collection expires', async () => {
    const { client } = await withCopy(filling);
    await client.send('EXPIRE', 'k', 60);
    expect(await client.send('TTL', 'k')).toMatch(/^:\d+$/);

    await stage.advanceTime(61_000);

    expect(await client.send('HGET', 'k', 'a')).toBe('$-1');
  });

  test('a copy is not shown in another database, to a user without the right, or in an outage', async () => {
    const { scene, client } = await withCopy(filling);
    expect(await client.pipeline('SELECT 1', 'HGET k a', 'SELECT 0', 'AUTH ada')).toContain('$-1');

    refuse(scene, ({ token }) => token === 'ada', 'permission-denied');
    expect(codeOf(await client.send('HGET', 'k', 'a'))).toBe('-NOPERM');
    refuse(scene, () => true, 'unavailable');
    expect(codeOf(await client.send('HGET', 'k', 'a'))).toBe('-TRYAGAIN');
  });

  test.each([
    { outcome: 'not-applied', isStored: false },
    { outcome: 'unknown', isStored: false },
    { outcome: 'unknown', isStored: true },
  ] as const)(
    'after a failed write, a read shows what the cluster has: %j',
    async ({ outcome, isStored }) => {
      const { scene, client } = await withCopy(filling);
      scene.intercept = async ({ method }, proceed) => {
        if (method !== 'put') return proceed();
        if (isStored) await proceed();
        throw new KvError('unavailable', 'the cause', { outcome });
      };

      expect(await client.send('HSET', 'k', 'a', 2)).toMatch(/^-/);
      expect(await client.send('HGET', 'k', 'a')).toBe(isStored ? '$1 2' : '$1 1');
    },
  );
});

test('waiting commands share one write, although decoding takes longer than a time slice', async () => {
  const { scene, client } = await withCopy();
  await client.send('HSET', 'k', 'a', 1);
  takeCalls(scene);
  const load = Reflect.get(Hash.prototype, 'load');
  jest.spyOn(Hash.prototype, 'load').mockImplementation(function (this: Hash, items) {
    scene.skippedMs += 2 * sliceMs;
    load.call(this, items);
  });

  expect((await client.pipeline(...Array<string>(50).fill('HINCRBY k a 1'))).at(-1)).toBe(':51');
  expect(takeCalls(scene)).toEqual(['getEntry', 'put']);
});

test('the copy used longest ago makes room, and a collection that cannot fit pushes out none', async () => {
  const client = stage.binary();
  const kept = new KeptCollections({ clock }, 10 * keptValueBytesMin);
  for (const key of 'abc') await client.put(Buffer.from(key), encode('list', [padding]));
  await client.put(Buffer.from('X'), encode('list', Array<string>(10_000).fill('')));
  const getEntry = jest.spyOn(client, 'getEntry');

  for (const key of 'abacXXacb') await kept.read(client, Buffer.from(key), 60_000);

  expect(getEntry.mock.calls.map(([key]) => String(key)).join('')).toBe('abcXXb');
  expect(kept.misses).toBe(2);
});

test('small collections fill at most a quarter of the cache, and give way to large ones', async () => {
  const client = stage.binary();
  const kept = new KeptCollections({ clock }, 9 * keptValueBytesMin);
  const use = async (name: string, element: string): Promise<void> => {
    await client.put(Buffer.from(name), encode('list', [element]));
    await kept.read(client, Buffer.from(name), 60_000);
    await kept.read(client, Buffer.from(name), 60_000);
  };

  for (let number = 0; number < 20; number += 1) await use(`small:${number}`, smallPadding);
  expect(kept.bytes / kept.bytesMax).toBeGreaterThan(0.2);
  expect(kept.bytes / kept.bytesMax).toBeLessThanOrEqual(0.25);

  for (const name of 'ab') await use(name, padding);
  for (let number = 0; number < 20; number += 1) await use(`small:${number}`, smallPadding);
  expect(kept.bytes).toBeLessThanOrEqual(kept.bytesMax);
  const getEntry = jest.spyOn(client, 'getEntry');
  for (const name of 'ab') await kept.read(client, Buffer.from(name), 60_000);
  expect(getEntry).not.toHaveBeenCalled();
  expect(kept.misses).toBe(0);
});

test('small collections are not kept if they would be evicted before their next read', async () => {
  const client = stage.binary();
  const kept = new KeptCollections({ clock }, 40 * decodedValueBytesMin);
  for (const key of 'abc') await client.put(Buffer.from(key), encode('list', [smallPadding]));

  for (const key of 'abcabcabc') await kept.read(client, Buffer.from(key), 60_000);
  expect(kept.bytes).toBe(0);

  for (const key of 'bc') await kept.read(client, Buffer.from(key), 60_000);
  expect(kept.bytes).toBe(2 * 4_280);
});

test('INFO counts a collection once while it grows and shrinks, and not after its deletion', async () => {
  const client = await (await stage.scene()).connect();
  const cacheBytesAfter = async (...words: string[]): Promise<number> => {
    await client.send(...words);
    await client.send('LLEN', 'k');
    await client.send('LLEN', 'k');
    return Number(/kv_collection_cache_bytes:(\d+)/.exec(await client.send('INFO', 'memory'))![1]);
  };

  expect(await cacheBytesAfter('RPUSH', 'k', smallPadding)).toBe(4_280);
  expect(await cacheBytesAfter('RPUSH', 'k', padding)).toBe(135_448);
  expect(await cacheBytesAfter('RPOP', 'k')).toBe(4_280);
  expect(await cacheBytesAfter('DEL', 'k')).toBe(0);
});

test('a collection that shrinks in small steps is decoded anew below half its size, which frees its old text', async () => {
  await stage.binary().put(Buffer.from('k'), encode('list', Array<string>(9).fill(smallPadding)));
  const client = await (await stage.scene()).connect();
  const load = jest.spyOn(List.prototype, 'load');

  for (let left = 9; left > 2; left -= 1) await client.send('LPOP', 'k');

  expect(load.mock.calls.map(([elements]) => elements.length)).toEqual([9, 8, 3]);
});

test.each([
  ['1MiB', { bytes: 800_184, limit_bytes: 2 ** 20, misses_total: 2 }, 1],
  ['2M', { bytes: 1_600_368, limit_bytes: 2_000_000, misses_total: 0 }, 0],
])(
  'with --collection-cache-size %s, two collections give the metrics %j',
  async (size, metrics, warnings) => {
    const { collectionCacheBytes } = optionsOf(['--collection-cache-size', size], {});
    const scene = await stage.scene({ collectionCacheBytes, httpPort: 0 });
    const client = await scene.connect();
    for (const key of 'ab') await client.send('RPUSH', key, 'x'.repeat(200_000));

    for (const key of 'ab') await client.send('LLEN', key);

    const text = await (await fetch(`http://127.0.0.1:${scene.gateway.httpPort}/metrics`)).text();
    for (const [name, value] of Object.entries(metrics))
      expect(text).toContain(`kv_redis_collection_cache_${name} ${value}\n`);
    expect(scene.warnings).toEqual(Array(warnings).fill(expect.stringContaining('--collection-cache-size')));
  },
);

test('writes at this gateway or another cause no warning about the cache', async () => {
  const { scene, client } = await withCopy();
  const other = await (await stage.scene()).connect();

  for (const writer of [client, client, other, client]) await writer.send('HINCRBY', 'k', 'a', 1);

  expect(scene.warnings).toEqual([]);
});

test('a cache size that lacks its unit is refused', async () => {
  await expect(stage.scene({ collectionCacheBytes: 512 })).rejects.toThrow('--collection-cache-size');
});
