/**
 * Makes the same random calls on a namespace of one cluster or embedded store, and with hand-made prefixes on
 * another.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { isKvError, type KvClient, type Namespace, type OperationEvent, type Transaction } from '@kv/client';
import { testCluster } from '@kv/simulator';
import { type Namespace as StoreNamespace, open } from '@kv/storage';
import * as fc from 'fast-check';

const prefix = 'größe:1:';
const keys = ['', '\0', 'a', 'ab', 'b', 'x:', 'x:a', `${prefix}a`, '\u{10ffff}'];
/** These sort next to the namespace, or are what a method would reach if it forgot the prefix. */
const neighbours = ['größe:0:a', 'größe:1', 'größe:10:a', 'größe:19', 'größe:1;'].concat(
  keys.filter((key) => key !== '' && !key.startsWith(prefix)),
);

const anyKey = fc.constantFrom(...keys);
const seldomKey = fc.oneof(fc.constant(undefined), fc.constant(undefined), anyKey);
const anyInput = fc.record({
  key: anyKey,
  other: anyKey,
  value: fc.constantFrom('1', '2', '{'),
  flag: fc.boolean(),
  range: fc.record({ prefix: seldomKey, gt: seldomKey, gte: seldomKey, lt: seldomKey, lte: seldomKey }),
});
type Input = typeof anyInput extends fc.Arbitrary<infer Value> ? Value : never;

interface Side {
  readonly client: KvClient;
  readonly store: Namespace;
  /** The prefix that this side adds and removes by hand. */
  readonly byHand: string;
}

/** Each call returns its keys in fields named `key`. */
const calls: Record<string, (side: Side, input: Input) => unknown> = {
  get: ({ store }, { key }) => store.get(key),
  has: ({ store }, { key }) => store.has(key),
  getEntry: ({ store }, { key }) => store.getEntry(key),
  getMetadata: ({ store }, { key }) => store.getMetadata(key),
  put: ({ store }, { key, value, flag }) =>
    flag ? store.put(key, value, { ifAbsent: true }) : store.put(key, value),
  touch: ({ store }, { key, flag }) => store.touch(key, flag ? { expiresAtMs: 1e12 } : { ttlMs: 3_600_000 }),
  delete: async ({ store }, { key, flag }) => {
    const entry = await store.getEntry(key);
    return entry && flag ? store.delete(key, { ifVersion: entry.version }) : store.delete(key);
  },
  getMany: ({ store }, { key, other }) => store.getMany([key, other]),
  getAtomic: ({ store }, { key, other, flag }) => store.getAtomic([key, other], { omitValues: flag }),
  putMany: ({ store }, { key, value, flag }) => store.putMany([flag ? [key, value] : { key, value }]),
  deleteMany: ({ store }, { key, other }) => store.deleteMany(new Set([key, other])),
  increment: ({ store }, { key }) => store.increment(key),
  update: ({ store }, { key, value }) => store.update(key, (old = '') => old + value),
  scan: ({ store }, { range, flag }) =>
    all(store.scan({ prefix: range.prefix, after: range.gt, ordered: flag })),
  entries: async ({ store }, { range, flag }) =>
    (await all(store.entries({ ...range, reverse: flag }))).map(([key, value]) => ({ key, value })),
  keys: async ({ store }, { range, flag }) =>
    (await all(store.keys({ ...range, reverse: flag }))).map((key) => ({ key })),
  values: ({ store }, { range, flag }) => all(store.values({ ...range, reverse: flag })),
  clear: ({ store }, { range }) => store.clear(withoutUnset(range)),
  watch: async ({ store }, { key, other, range, flag }) => {
    await store.put(other, '1');
    const { version } = (await store.getEntry(other))!;
    await store.delete(other);
    const watched = flag ? { key } : { prefix: range.prefix ?? '' };
    const events = [];
    for await (const event of store.watch({ ...watched, known: [[other, version]] })) {
      if (!('key' in event)) break;
      events.push(event);
    }
    return events.sort((a, b) => (a.key < b.key ? -1 : 1));
  },
  mirror: async ({ store }, { key, range }) => {
    const mirror = await store.mirror({ prefix: range.prefix ?? '' });
    const listed = [...mirror.keys()].sort().map((key) => ({ key }));
    const found = [mirror.has(key), mirror.has(Buffer.from(key))];
    mirror.close();
    return { listed, found };
  },
  lock: async ({ store }, { key }) => (await store.lock(key, { timeoutMs: 50 })).release(),
  tryLock: async ({ store }, { key }) => (await store.tryLock(key))?.release().then(() => 'acquired'),
  watchLock: async ({ store }, { key }) => {
    const lock = await store.tryLock(key, { label: 'holder' });
    const states = store.watchLock(key);
    const { value: state } = await states.next();
    await Promise.all([states.return(), lock?.release()]);
    return state?.holders.map(({ label }) => label);
  },
  commit: async ({ store }, { key, other, value }) => {
    const result = await store.commit({
      checks: [{ key, ifAbsent: true }],
      writes: [{ type: 'put', key: other, value }],
    });
    return result.applied || result.failedKeys.map((key) => ({ key }));
  },
  transaction: ({ store }, input) => store.transaction((tx) => useAll(tx, input)),
  in: ({ client, store }, input) => client.namespace('x').transaction((tx) => useAll(store.in(tx), input)),
  batch: ({ store }, { key, other, value }) =>
    embedded(store).batch([
      { type: 'put', key, value },
      { type: 'delete', key: other },
    ]),
  view: async ({ store }, { key, other, range }) => {
    const view = embedded(store).view();
    await store.delete(key);
    const reads = [view.get(key), view.has(key), view.getEntry(other), view.getMany([key, other])];
    const listed = [...view.entries(range)].map(([key, value]) => ({ key, value }));
    view.close();
    return { reads, listed };
  },
  evictedPrefixes: ({ store }) => store.evictedPrefixes(),
  typed: ({ store }, { key }) => store.typed().get(key),
  namespace: ({ store, byHand }) =>
    byHand === '' ? store.namespace('x').clear() : store.clear({ prefix: `${byHand}x:` }),
  prefix: ({ store, byHand }) => byHand + store.prefix,
};

/** The embedded store stands in for a client here, and the calls above await its reads. */
const roots = {
  async 'a cluster'() {
    const cluster = await testCluster({ nodes: 1, time: 'ticking' });
    return { client: cluster.client(), stop: () => cluster.stop() };
  },
  async 'an embedded store'() {
    const store = await open(':memory:');
    return { client: store as unknown as KvClient, stop: () => store.close() };
  },
};

describe.each(Object.entries(roots))('in %s', (_, start) => {
  let started: { client: KvClient; stop: () => Promise<void> }[];
  let sides: Side[];
  beforeAll(async () => {
    started = await Promise.all([start(), start()]);
    const [first, second] = started.map(({ client }) => client) as [KvClient, KvClient];
    sides = [
      { client: first, store: first.namespace('größe', 1), byHand: '' },
      { client: second, store: second, byHand: prefix },
    ];
    for (const { client } of sides) await Promise.all(neighbours.map((key) => client.put(key, '"foreign"')));
  });
  afterAll(() => Promise.all(started.map(({ stop }) => stop())));

  it.each([
    ['a namespace', (store: Namespace) => store],
    ['a typed client or store of a namespace', (store: Namespace) => store.typed() as unknown as Namespace],
  ])('every method of %s acts as with hand-made prefixes, and reaches no other key', async (_, viewOf) => {
    const views = sides.map((side) => ({ ...side, store: viewOf(side.store) }));
    const [real, model] = views as [Side, Side];
    // The methods come from the object itself, so a new one fails here until it has a call above.
    const methods = membersOf(real.store);
    expect(Object.keys(calls)).toEqual(expect.arrayContaining(methods));
    const neighbourEntries = () => Promise.all(neighbours.map((key) => real.client.getEntry(key)));
    const before = await neighbourEntries();

    const anyOrder = fc.shuffledSubarray(methods, { minLength: methods.length });
    const anyInputs = fc.array(anyInput, { minLength: methods.length, maxLength: methods.length });
    const property = fc.property(fc.subarray(keys), anyOrder, anyInputs, async (present, order, inputs) => {
      for (const { client } of sides) {
        await client.clear({ prefix });
        await Promise.all(present.map((key) => client.put(prefix + key, '7')));
      }
      for (const [index, method] of order.entries()) {
        const found = await outcomeOf(real, method, inputs[index]!);
        expect(found).toEqual(await outcomeOf(model, method, inputs[index]!));
        expect(found.keysOutside).toEqual([]);
      }
      expect(await neighbourEntries()).toEqual(before);
    });
    await fc.assert(property, { numRuns: 25, endOnFailure: true });
  });
});

/** Returns the call's result or error, the keys outside the prefix that it has named to the cluster, and all that is stored afterwards. */
async function outcomeOf(side: Side, method: string, input: Input) {
  const keysOutside: string[] = [];
  const note = (event: unknown): void => {
    const key = Buffer.from((event as OperationEvent).key).toString();
    if (!key.startsWith(prefix)) keysOutside.push(key);
  };
  subscribe('kv:client:operation', note);
  let result;
  try {
    result = await calls[method]!(side, prefixed(input, side.byHand));
  } catch (error) {
    if (!isKvError(error)) throw error;
    result = error;
  } finally {
    unsubscribe('kv:client:operation', note);
  }
  const storedKeys = await all(side.client.keys());
  const stored = await Promise.all(storedKeys.map(async (key) => [key, await side.client.getEntry(key)]));
  return { method, keysOutside, result: comparable(result, side.byHand), stored: comparable(stored, '') };
}

function prefixed(input: Input, byHand: string): Input {
  if (byHand === '') return input;
  const given = Object.entries(input.range).filter(([, bound]) => bound !== undefined);
  const bounds = Object.fromEntries(given.map(([name, bound]) => [name, byHand + bound!]));
  const range = { ...input.range, prefix: byHand, ...bounds };
  return { ...input, key: byHand + input.key, other: byHand + input.other, range };
}

/** Cuts the hand-made prefix from keys, and leaves out the times, which differ between the sides. */
function comparable(result: unknown, byHand: string): string {
  return JSON.stringify(result, function (this: Record<string, unknown>, name, value: unknown) {
    const original = this[name];
    if (isKvError(original)) return { code: original.code, key: original.key };
    if (name === 'version' || name === 'expiresAtMs') return value !== undefined;
    return name === 'key' && typeof value === 'string' ? value.slice(byHand.length) : value;
  });
}

async function useAll(tx: Transaction, { key, other, value }: Input) {
  expect(Object.keys(tx)).toEqual(['get', 'getEntry', 'has', 'put', 'delete', 'increment']);
  const found = [await tx.has(key), await tx.getEntry(other)];
  tx.put(key, value);
  tx.delete(other);
  tx.increment(other, 2);
  return [...found, await tx.get(key)];
}

function embedded(store: Namespace): StoreNamespace {
  return store as unknown as StoreNamespace;
}

function membersOf(object: object): string[] {
  const members = new Set(Object.getOwnPropertyNames(object));
  let prototype = Reflect.getPrototypeOf(object)!;
  while (Reflect.getPrototypeOf(prototype) !== null) {
    for (const name of Reflect.ownKeys(prototype)) members.add(String(name));
    prototype = Reflect.getPrototypeOf(prototype)!;
  }
  members.delete('constructor');
  return [...members];
}

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** `clear` refuses a bound that is undefined. */
function withoutUnset(range: object): object {
  return Object.fromEntries(Object.entries(range).filter(([, bound]) => bound !== undefined));
}
