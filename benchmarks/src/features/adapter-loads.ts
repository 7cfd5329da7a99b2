/** Compares the adapters with the plain commands that an adapter for Redis sends. */
import { promisify } from 'node:util';

import type * as KeyvPackage from '@kv/keyv';
import type * as SessionPackage from '@kv/session';
import type * as UnstoragePackage from '@kv/unstorage';
import { Keyv } from 'keyv';

import { importFrom } from '../harness/index.js';
import { getJson, openClient, openEmptyRedis, type RedisTools, ttlMs } from './connections.js';
import { batches, type Data, documents } from './inputs.js';
import { loadsOf, readAll, type Target } from './table.js';

const onDocuments = { inputs: documents, inFlight: [8] };
const peerGet = (c: RedisTools & Data, n: number) => getJson(c.redis, c.keyOf(n));
const peerSet = (c: RedisTools & Data, n: number) =>
  c.redis.set(c.keyOf(n), JSON.stringify(c.order), 'PX', ttlMs);
const preparePeer = (c: RedisTools & Data) =>
  c.redis.mset(c.allKeys.flatMap((key) => [key, JSON.stringify(c.order)]));

export const adapterLoads = loadsOf({
  name: 'adapter',
  servers: 'nodes',
  open: openAdapters,
  openPeer: openEmptyRedis,
  features: [
    {
      name: 'session get and touch',
      ...onDocuments,
      prepare: (c) => Promise.all(c.allKeys.map((key) => c.sessions.set(key, sessionOf(c)))),
      async kv(c, n) {
        await c.sessions.get(c.keyOf(n));
        await c.sessions.touch(c.keyOf(n), sessionOf(c));
      },
      preparePeer,
      peer: (c, n) => peerGet(c, n).then(() => c.redis.pexpire(c.keyOf(n), ttlMs)),
    },
    {
      name: 'session set',
      ...onDocuments,
      kv: (c, n) => c.sessions.set(c.keyOf(n), sessionOf(c)),
      peer: peerSet,
    },
    {
      name: 'Keyv get',
      ...onDocuments,
      prepare: (c) => Promise.all(c.allKeys.map((key) => c.keyv.set(key, c.order))),
      kv: (c, n) => c.keyv.get(c.keyOf(n)),
      preparePeer,
      peer: peerGet,
    },
    { name: 'Keyv set', ...onDocuments, kv: (c, n) => c.keyv.set(c.keyOf(n), c.order, ttlMs), peer: peerSet },
    {
      name: 'unstorage getItem',
      ...onDocuments,
      prepare: setAllItems,
      kv: async (c, n) => JSON.parse((await c.driver.getItem(c.keyOf(n)))!) as unknown,
      preparePeer,
      peer: peerGet,
    },
    {
      name: 'unstorage setItem',
      ...onDocuments,
      kv: (c, n) => c.driver.setItem(c.keyOf(n), JSON.stringify(c.order)),
      peer: (c, n) => c.redis.set(c.keyOf(n), JSON.stringify(c.order)),
    },
    {
      name: 'unstorage getKeys',
      inputs: batches,
      prepare: setAllItems,
      kv: async (c, n) => readAll(await c.driver.getKeys(c.prefixOf(n)), c.count),
      preparePeer,
      peer: async (c, n) => readAll(await c.redis.keys(`${c.prefixOf(n)}*`), c.count),
    },
  ],
});

async function openAdapters(target: Target) {
  const { checkout } = target;
  const { KvSessionStore } = (await importFrom(checkout, 'packages/session')) as typeof SessionPackage;
  const { KvKeyv } = (await importFrom(checkout, 'packages/keyv')) as typeof KeyvPackage;
  const { kvDriver } = (await importFrom(checkout, 'packages/unstorage')) as typeof UnstoragePackage;
  const tools = await openClient(target);
  const sessions = new KvSessionStore(tools.client);
  return {
    ...tools,
    sessions: {
      get: promisify(sessions.get.bind(sessions)),
      set: promisify(sessions.set.bind(sessions)),
      touch: promisify(sessions.touch.bind(sessions)),
    },
    keyv: new Keyv({ store: new KvKeyv(tools.client) }),
    driver: kvDriver(tools.client),
  };
}

function setAllItems({ driver, allKeys, order }: Data & { readonly driver: UnstoragePackage.KvDriver }) {
  return Promise.all(allKeys.map((key) => driver.setItem(key, JSON.stringify(order))));
}

function sessionOf({ order }: Data) {
  return { cookie: { originalMaxAge: ttlMs, expires: new Date(Date.now() + ttlMs) }, order };
}
