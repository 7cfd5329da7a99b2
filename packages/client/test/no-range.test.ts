import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';
import { ConsistencyLevel } from '@kv/proto';

import { KvClient } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';

function filled() {
  const cluster = createFakeCluster();
  for (const key of ['order:1', 'tmp:1']) cluster.stored.set(key, Buffer.from('v'));
  return { cluster, client: new KvClient('a:1', {}, cluster.ports) };
}

class Temporary {
  readonly #prefix = 'tmp:';
  get prefix(): string {
    return this.#prefix;
  }
}

describe('clear', () => {
  it.each([[/^tmp:/], [[]], [new Set(['tmp:1'])], [Promise.resolve({ prefix: 'tmp:' })]])(
    'rejects %p as options, as the other methods do',
    async (given) => {
      const { cluster, client } = filled();
      await expect(client.clear(given as never)).rejects.toThrow(TypeError);
      await expect(client.put('k', 'v', given as never)).rejects.toThrow(TypeError);
      expect(() => client.keys(given as never)).toThrow(TypeError);
      expect(() => client.scan(given as never)).toThrow(TypeError);
      expect(cluster.calls).toEqual([]);
    },
  );

  it('rejects an iterable of keys in place of a range', async () => {
    const { client } = filled();
    await expect(client.clear(client.keys({ prefix: 'tmp:' }) as never)).rejects.toThrow('not an iterable');
  });

  it.each([
    ['a getter of a class', new Temporary()],
    ['a prototype', Object.create({ prefix: 'tmp:' }) as object],
    ['another realm', runInNewContext('({ prefix: "tmp:" })') as object],
  ])('respects a prefix that comes from %s', async (_, range) => {
    const { cluster, client } = filled();
    await cluster.settle(client.clear(range));
    expect([...cluster.stored.keys()]).toEqual(['order:1']);
  });

  it.each([undefined, {}])('deletes every key for %p', async (range) => {
    const { cluster, client } = filled();
    expect(await cluster.settle(client.clear(range))).toBe(2);
  });
});

it('putMany keeps inherited options for an entry with its own expiry', async () => {
  const { cluster, client } = filled();
  const options = Object.create({ consistency: 'all' }) as object;
  await cluster.settle(client.putMany([{ key: 'k', value: 'v', ttlMs: 5 }], options));
  expect(cluster.calls.at(-1)!.request).toMatchObject({ consistency: ConsistencyLevel.ALL, ttlMs: 5 });
});

it.each(['prefix', 'gt', 'gte', 'lt', 'lte'])(
  'a range throws an error that names the option %s if it is null',
  (name) => {
    expect(() => filled().client.keys({ [name]: null })).toThrow(new RegExp(`^${name}: .* not null`));
  },
);

it('a scan throws an error that names the option after if it is null', async () => {
  const { client } = filled();
  expect(() => client.scan({ after: null as never })).toThrow(/^after: /);
  await expect(client.scan({ after: null as never, ordered: true }).next()).rejects.toThrow(/^after: /);
});
