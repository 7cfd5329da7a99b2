import { promisify } from 'node:util';

import { afterAll, describe, expect, it, jest } from '@jest/globals';
import type { AnyStore } from '@kv/arguments';
import { KvError } from '@kv/errors';
import { testCluster } from '@kv/simulator';
import { open } from '@kv/storage';

import { KvFastifySessionStore } from '../src/fastify.js';
import { KvSessionStore } from '../src/index.js';

const cluster = await testCluster({ nodes: 3, time: 'ticking' });
afterAll(() => cluster.stop());

const data = (visits: number) => ({ cookie: { originalMaxAge: null }, visits });

function promised(stored: AnyStore) {
  const store = new KvSessionStore(stored);
  return {
    get: promisify(store.get.bind(store)),
    set: promisify(store.set.bind(store)),
    all: promisify(store.all.bind(store)),
    touch: promisify(store.touch.bind(store)),
    destroy: promisify(store.destroy.bind(store)),
  };
}

let tests = 0;

/** Returns a store that has loaded the session `id`, its client, and the store of another process. */
async function loaded(id = 'id') {
  tests += 1;
  const client = cluster.client().namespace(tests);
  const [store, other] = [promised(client), promised(cluster.client().namespace(tests))];
  await other.set(id, data(0));
  const session = Object.assign((await store.get(id))!, { visits: 1 });
  const send = client.put.bind(client) as AnyStore['put'];
  const put = jest.spyOn(client as AnyStore, 'put');
  return { client, store, other, session, put, send };
}

describe("a save of Fastify's, which needs a generation", () => {
  const ofGeneration = (generation: string, visits = 0) => ({
    ...data(visits),
    __fastifySessionMetadata: { generation },
  });

  async function loadedByFastify(id = 'id') {
    const parts = await loaded(id);
    const store = new KvFastifySessionStore(parts.client);
    await promisify(store.get.bind(store))(id);
    return { ...parts, save: promisify(store.compareAndSet.bind(store)) };
  }

  it.each([5, 3_000])('takes one call after a touch, with an id of %i characters', async (length) => {
    const id = 'i'.repeat(length);
    const { other, session, put, save } = await loadedByFastify(id);
    for (const visits of [1, 2]) {
      await other.touch(id, session);
      await save(id, id, data(visits));
    }
    expect(put).toHaveBeenCalledTimes(2);
    expect(await other.get(id)).toEqual(data(2));
  });

  it('is refused after a regeneration', async () => {
    const { other, save } = await loadedByFastify();
    await other.set('id', ofGeneration('next'));
    await expect(save('id', 'id', data(1))).rejects.toMatchObject({ code: 'ENOENT' });
    expect(await other.get('id')).toEqual(ofGeneration('next'));
  });

  it('ends after two attempts if another process saves before each, but a regeneration insists', async () => {
    const { other, put, send, save } = await loadedByFastify();
    let visits = 10;
    put.mockImplementation(async (...given) => {
      if (visits < 20) await other.set('id', data((visits += 1)));
      return send(...given);
    });
    await save('id', 'id', data(1));
    expect(await other.get('id')).toEqual(data(12));
    await save('id', 'id', ofGeneration('next'));
    expect(await other.get('id')).toEqual(ofGeneration('next'));
  });

  it('is stored by a client that encodes its values as JSON', async () => {
    const store = new KvFastifySessionStore(cluster.client({ valueEncoding: 'json' }).namespace('json'));
    const [get, save] = [promisify(store.get.bind(store)), promisify(store.compareAndSet.bind(store))];
    await promisify(store.set.bind(store))('id', data(0));
    await save('id', 'id', data(1));
    expect(await get('id')).toEqual(data(1));
    await save('id', 'id', ofGeneration('next'));
    await expect(save('id', 'id', data(2))).rejects.toMatchObject({ code: 'ENOENT' });
    expect(await get('id')).toEqual(ofGeneration('next'));
  });

  /** With the encoding `json` a save puts on a version, which each touch changes. */
  async function saveBesideTouches(touchCount: number) {
    await using stored = await open(':memory:', { valueEncoding: 'json' });
    const store = new KvFastifySessionStore(stored);
    await promisify(store.set.bind(store))('id', data(0));
    const send = stored.put.bind(stored);
    let touches = 0;
    jest.spyOn(stored as AnyStore, 'put').mockImplementation(async (...given) => {
      if ((touches += 1) <= touchCount) await stored.touch('session:id', { keepTtl: false });
      return send(...given);
    });
    await promisify(store.compareAndSet.bind(store))('id', 'id', data(1));
    return await promisify(store.get.bind(store))('id');
  }

  it('with the encoding json is not lost to touches that come before each of its attempts', async () => {
    expect(await saveBesideTouches(5)).toEqual(data(1));
  });

  it('with the encoding json fails, and names touchAfterMs, if the touches never pause', async () => {
    await expect(saveBesideTouches(Infinity)).rejects.toThrow('touchAfterMs');
  });

  it('regenerates once if the answer is lost', async () => {
    const { other, put, send, save } = await loadedByFastify();
    put.mockImplementationOnce(async (...given) => {
      await send(...given);
      throw new KvError('unavailable', 'the answer was lost', { outcome: 'unknown' });
    });
    await save('id', 'id', ofGeneration('next'));
    expect(await other.get('id')).toEqual(ofGeneration('next'));
  });
});

describe('the save of a loaded session', () => {
  it('takes one call, although another process has touched or saved the session', async () => {
    const { client, store, other, session, put } = await loaded();
    const getEntry = jest.spyOn(client, 'getEntry');
    await other.touch('id', session);
    await store.set('id', session);
    await other.set('id', data(7));
    await store.set('id', session);
    expect(put).toHaveBeenCalledTimes(2);
    expect(getEntry).not.toHaveBeenCalled();
    expect(await other.get('id')).toEqual(data(1));
  });

  it('keeps the order of one process, and writes only the last of those that wait', async () => {
    const { store, other, session, put } = await loaded();
    await other.touch('id', session);
    const saves = Array.from({ length: 50 }, (_, visits) =>
      store.set('id', Object.assign(session, { visits })),
    );
    await Promise.all(saves);
    expect(await other.get('id')).toEqual(data(49));
    expect(put).toHaveBeenCalledTimes(2);
  });

  it('is seen by a later read of its process, although it must try again', async () => {
    const { store, session, put } = await loaded();
    put.mockRejectedValueOnce(new KvError('unavailable', 'the request was lost', { outcome: 'unknown' }));
    const [, reloaded] = await Promise.all([store.set('id', session), store.get('id')]);
    expect(reloaded).toEqual(data(1));
  });

  it.each([true, false])('succeeds after an unknown outcome (the write took effect: %p)', async (isSent) => {
    const { store, other, session, put, send } = await loaded();
    put.mockImplementationOnce(async (...given) => {
      if (isSent) await send(...given);
      throw new KvError('unavailable', 'the answer was lost', { outcome: 'unknown' });
    });
    await store.set('id', session);
    expect(await other.get('id')).toEqual(data(1));
    expect(put).toHaveBeenCalledTimes(2);
  });

  it('reports an unknown outcome if its repetition is refused, and does not block the next save', async () => {
    const { store, other, session, put } = await loaded();
    put.mockRejectedValueOnce(new KvError('internal', 'lost', { outcome: 'unknown' }));
    put.mockRejectedValueOnce(new KvError('unavailable', 'down', { outcome: 'not-applied' }));
    const [failed, next] = [store.set('id', session), store.set('id', session)];
    await expect(failed).rejects.toMatchObject({ outcome: 'unknown' });
    await next;
    expect(await other.get('id')).toEqual(data(1));
  });

  it.each([
    ['timeout', 'unknown'],
    ['unavailable', 'not-applied'],
  ] as const)(
    'takes the waiting calls with it if it fails with %s, so that no timeouts add up',
    async (code, outcome) => {
      const { store, other, session, put } = await loaded();
      put.mockRejectedValueOnce(new KvError(code, 'no node answers', { outcome }));
      const calls = [
        store.set('id', session),
        store.set('id', session),
        store.touch('id', session),
        store.get('id'),
      ];
      expect(await Promise.allSettled(calls)).toMatchObject([
        { reason: { code, outcome } },
        { reason: { code, outcome: 'not-applied' } },
        { reason: { code, outcome: 'not-applied' } },
        { reason: { code } },
      ]);
      expect(put).toHaveBeenCalledTimes(1);
      await store.set('id', session);
      expect(await other.get('id')).toEqual(data(1));
    },
  );

  it.each([5, 3_000])('does not undo a logout, with an id of %i characters', async (length) => {
    const id = 'i'.repeat(length);
    const { store, other, session } = await loaded(id);
    await other.touch(id, session);
    await store.set(id, session);
    expect(await other.get(id)).toEqual(data(1));
    await other.destroy(id);
    await store.set(id, session);
    expect(await other.get(id)).toBeUndefined();
  });

  it('does not undo a logout if the session came from all()', async () => {
    const { client, other } = await loaded();
    await other.set('living', data(0));
    const admin = promised(client);
    const sessions = (await admin.all())!;
    await other.destroy('id');
    for (const [id, session] of Object.entries(sessions))
      await admin.set(id, Object.assign(session, data(2)));
    expect(await other.all()).toEqual({ living: data(2) });
  });

  it('creates a copy under another id', async () => {
    const { store, other, session } = await loaded();
    await store.set('copy', session);
    expect(await other.get('copy')).toEqual(data(1));
  });

  it('reads and writes the plain JSON of release 0.15, whose store may save in between', async () => {
    const { client, store } = await loaded();
    const saveAsBefore = (visits: number) =>
      client.put('session:id', JSON.stringify(data(visits)), { ttlMs: 86_400_000, consistency: 'quorum' });
    await saveAsBefore(5);
    const session = (await store.get('id'))!;
    await saveAsBefore(9);
    session.visits += 1;
    await store.set('id', session);
    expect(await client.get('session:id')).toBe(JSON.stringify(data(6)));
  });
});

it('no write of a session fetches the value that it replaces', async () => {
  const { client, store, session, put } = await loaded();
  const remove = jest.spyOn(client as AnyStore, 'delete');
  await store.set('id', session);
  await store.set('id', data(2));
  await store.destroy('id');
  const results = await Promise.all([...put.mock.results, ...remove.mock.results].map(({ value }) => value));
  expect(results).toMatchObject(Array(3).fill({ previous: expect.any(Symbol) }));
});

it('a reload sees the saves that an embedded store was given before it', async () => {
  const stored = await open(':memory:');
  const store = promised(stored);
  await store.set('id', data(0));
  const session = (await store.get('id'))!;
  const saves = [1, 2].map((visits) => store.set('id', Object.assign(session, { visits })));
  expect(await store.get('id')).toEqual(data(2));
  await Promise.all(saves);
  await stored.close();
});
