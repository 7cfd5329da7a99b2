/** Compares the embedded store with lmdb, and its Level adapter with classic-level. All of them sync a write before they resolve. */
import { rm } from 'node:fs/promises';

import type * as LevelPackage from '@kv/level';
import type * as StoragePackage from '@kv/storage';
import { ClassicLevel } from 'classic-level';
import { open } from 'lmdb';

import { importFrom, temporaryDirectory } from '../harness/index.js';
import { batches, type Data, documents, type Order, orderSchema } from './inputs.js';
import { type BaseTools, type Feature, loadsOf, readAll, type Target } from './table.js';

const json = { valueEncoding: 'json' } as const;
const synced = { sync: true };

const putsOf = (c: Data, n: number) =>
  c.keysOf(n).map((key) => ({ type: 'put' as const, key, value: c.order }));
const rangeOf = (c: Data, n: number) => ({ start: c.prefixOf(n), end: `${c.prefixOf(n)}~` });

export const embeddedLoads = loadsOf({
  name: 'embedded',
  servers: 'none',
  async open({ checkout }) {
    const storage = (await importFrom(checkout, 'packages/storage')) as typeof StoragePackage;
    const directory = temporaryDirectory();
    const db = await storage.open(directory, json);
    return { db, orders: db.typed(orderSchema), ...toolsOf(db, directory) };
  },
  openPeer() {
    const directory = temporaryDirectory();
    const db = open<Order, string>(directory, { encoding: 'json', overlappingSync: false });
    return Promise.resolve({ db, ...toolsOf(db, directory) });
  },
  features: [
    {
      name: 'get',
      inputs: documents,
      stored: 'order',
      kv: (c, n) => c.db.get(c.keyOf(n)),
      peer: (c, n) => c.db.get(c.keyOf(n)),
    },
    {
      name: 'put',
      inputs: documents,
      inFlight: [8],
      kv: (c, n) => c.db.put(c.keyOf(n), c.order),
      peer: (c, n) => c.db.put(c.keyOf(n), c.order),
    },
    {
      name: 'typed put',
      inputs: documents,
      inFlight: [8],
      kv: (c, n) => c.orders.put(c.keyOf(n), c.order),
      peer: (c, n) => c.db.put(c.keyOf(n), orderSchema.parse(c.order)),
    },
    {
      name: 'update',
      inputs: documents,
      inFlight: [8],
      stored: 'order',
      kv: (c, n) => c.db.update(c.keyOf(n), (order) => ({ ...(order as Order), user: String(n) })),
      peer: (c, n) =>
        c.db.transaction(() => c.db.putSync(c.keyOf(n), { ...c.db.get(c.keyOf(n))!, user: String(n) })),
    },
    {
      name: 'batch',
      inputs: batches,
      kv: (c, n) => c.db.batch(putsOf(c, n)),
      peer: (c, n) => c.db.batch(() => c.keysOf(n).forEach((key) => void c.db.put(key, c.order))),
    },
    {
      name: 'range',
      inputs: batches,
      stored: 'order',
      kv: (c, n) => readAll(c.db.entries({ prefix: c.prefixOf(n) }), c.count),
      peer: (c, n) => readAll(c.db.getRange(rangeOf(c, n)), c.count),
    },
    {
      name: 'clear',
      inputs: batches,
      stored: 'order',
      deletes: true,
      kv: (c, n) => c.db.clear({ prefix: c.prefixOf(n) }),
      peer: (c, n) =>
        c.db.transaction(() => [...c.db.getKeys(rangeOf(c, n))].map((key) => c.db.removeSync(key))),
    },
  ],
});

interface Level {
  get(key: string): Promise<unknown>;
  getMany(keys: string[]): Promise<unknown>;
  put(key: string, order: Order, options?: object): Promise<void>;
  batch(operations: ReturnType<typeof putsOf>, options: object): Promise<void>;
  iterator(range: Record<'gte' | 'lt', string>): AsyncIterable<unknown>;
  close(): Promise<void>;
}

const levelFeatures: Omit<Feature<BaseTools & { readonly db: Level }>, 'peer'>[] = [
  { name: 'get', inputs: documents, stored: 'order', kv: (c, n) => c.db.get(c.keyOf(n)) },
  { name: 'put', inputs: documents, kv: (c, n) => c.db.put(c.keyOf(n), c.order, synced) },
  { name: 'getMany', inputs: batches, stored: 'order', kv: (c, n) => c.db.getMany(c.keysOf(n)) },
  { name: 'batch', inputs: batches, kv: (c, n) => c.db.batch(putsOf(c, n), synced) },
  {
    name: 'iterator',
    inputs: batches,
    stored: 'order',
    kv: (c, n) => readAll(c.db.iterator({ gte: c.prefixOf(n), lt: `${c.prefixOf(n)}~` }), c.count),
  },
];

export const levelLoads = loadsOf({
  name: 'Level',
  servers: 'none',
  async open({ checkout }: Target) {
    const { KvLevel } = (await importFrom(checkout, 'packages/level')) as typeof LevelPackage;
    return openLevel((directory) => new KvLevel<string, Order>(directory, json));
  },
  openPeer: () => Promise.resolve(openLevel((directory) => new ClassicLevel<string, Order>(directory, json))),
  features: levelFeatures.map((feature) => ({ ...feature, peer: feature.kv })),
});

function openLevel(create: (directory: string) => Level) {
  const directory = temporaryDirectory();
  const db = create(directory);
  return { db, ...toolsOf(db, directory) };
}

function toolsOf(
  db: { put(key: string, order: Order): Promise<unknown>; close(): Promise<void> },
  directory: string,
): BaseTools {
  return {
    store: (key, text) => db.put(key, JSON.parse(text) as Order),
    close: () => db.close().then(() => rm(directory, { recursive: true })),
  };
}
