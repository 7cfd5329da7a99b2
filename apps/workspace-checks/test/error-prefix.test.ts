/** Every error of a namespace has its prefix, so that a log can tell the stored key. */
import { inspect } from 'node:util';

import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { isKvError, type KvClient, KvError, type Namespace, type TypedClient } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';

const prefix = 'tenant:secret:';
const long = 'k'.repeat(1_024);
const wrong = { timeoutMs: -1 };

let cluster: TestCluster;
let client: KvClient;
let tenant: Namespace;
let typed: TypedClient<unknown>;
beforeEach(async () => {
  cluster = await testCluster({ nodes: 1, time: 'ticking' });
  client = cluster.client();
  tenant = client.namespace('tenant', 'secret');
  typed = tenant.typed();
  await tenant.put('shop', 'not JSON');
});
afterEach(() => cluster.stop());

const first = async <Item>(items: AsyncIterable<Item>): Promise<Item> => {
  for await (const item of items) return item;
  throw new Error('there is no item');
};

/** Returns the error that the call throws or returns. */
async function errorOf(call: () => unknown): Promise<KvError> {
  const result: unknown = await Promise.resolve()
    .then(call)
    .catch((error: unknown) => error);
  if (isKvError(result)) return result;
  throw new Error(`the call ended with ${inspect(result)}`);
}

function afterClose(call: () => unknown): () => Promise<unknown> {
  return () => client.close().then(call);
}

async function lostLock(): Promise<unknown> {
  const lock = await tenant.lock('job');
  await client.close();
  return lock.signal.reason;
}

async function closedMirror(): Promise<unknown> {
  const mirror = await tenant.mirror({ prefix: '' });
  mirror.close();
  return mirror.size;
}

async function failedRelease(): Promise<void> {
  const lock = await cluster.client({ timeoutMs: 200 }).namespace('tenant', 'secret').lock('job');
  cluster.cutOff('a');
  await lock.release();
}

async function staleEvent(): Promise<unknown> {
  for await (const event of tenant.watch({ prefix: '' })) {
    if (event.type === 'synced') await cluster.nodes[0]!.stop();
    if (event.type === 'stale') return event.error;
  }
  return undefined;
}

const cases: [operation: string, cause: string, key: string | undefined, call: () => unknown][] = [
  ['get', 'an unreadable value', 'shop', () => typed.get('shop')],
  ['get', 'a closed client', 'a', afterClose(() => tenant.get('a'))],
  ['getEntry', 'an unreadable value', 'shop', () => typed.getEntry('shop')],
  ['has', 'a long key', long, () => tenant.has(long)],
  ['getMetadata', 'a long key', long, () => tenant.getMetadata(long)],
  ['put', 'a long key', long, () => typed.put(long, 1)],
  ['delete', 'a long key', long, () => tenant.delete(long)],
  ['touch', 'a long key', long, () => tenant.touch(long, { keepTtl: false })],
  ['increment', 'a text', 'shop', () => tenant.increment('shop')],
  ['update', 'a long key', long, () => tenant.update(long, () => 'x')],
  ['update', 'an unreadable value', 'shop', () => typed.update('shop', () => 1)],
  ['getMany', 'an unreadable value', 'shop', () => typed.getMany(['a', 'shop'])],
  ['getMany', 'a wrong option', undefined, () => tenant.getMany([], { ttlMs: 1 } as never)],
  ['getAtomic', 'an unreadable value', 'shop', () => typed.getAtomic(['a', 'shop'])],
  ['getAtomic', 'a long key', long, () => tenant.getAtomic(['a', long])],
  ['getAtomic', 'a wrong option', undefined, () => tenant.getAtomic([], wrong)],
  ['putMany', 'a long key', long, () => tenant.putMany([[long, 'x']])],
  ['putMany', 'a condition', undefined, () => tenant.putMany([], { ifAbsent: true } as never)],
  ['deleteMany', 'a long key', long, () => tenant.deleteMany([long])],
  ['deleteMany', 'a condition', undefined, () => tenant.deleteMany([], { ifAbsent: true } as never)],
  ['entries', 'an unreadable value', 'shop', () => first(typed.entries())],
  ['entries', 'a wrong option', undefined, () => tenant.entries(wrong)],
  ['values', 'an unreadable value', 'shop', () => first(typed.values())],
  ['values', 'a wrong option', undefined, () => tenant.values(wrong)],
  ['keys', 'a closed client', undefined, afterClose(() => first(tenant.keys()))],
  ['keys', 'a wrong option', undefined, () => tenant.keys(wrong)],
  ['scan', 'an unreadable value', 'shop', () => first(typed.scan())],
  ['scan', 'an unreadable value in order', 'shop', () => first(typed.scan({ ordered: true }))],
  ['scan', 'a wrong option', undefined, () => tenant.scan(wrong)],
  ['scan', 'a long prefix in order', undefined, () => first(tenant.scan({ ordered: true, prefix: long }))],
  ['clear', 'a wrong option', undefined, () => tenant.clear(wrong)],
  ['clear', 'a closed client', undefined, afterClose(() => tenant.clear())],
  ['watch', 'a long prefix', undefined, () => tenant.watch({ prefix: long })],
  ['watch', 'a closed client', undefined, afterClose(() => first(tenant.watch({ prefix: '' })))],
  [
    'watch',
    'an unreadable value',
    'shop',
    async () => ((await first(typed.watch({ prefix: '' }))) as { error?: unknown }).error,
  ],
  ['watch', 'a lost node', undefined, staleEvent],
  ['mirror', 'a wrong option', undefined, () => tenant.mirror({ prefix: '', ...wrong })],
  ['mirror', 'a long prefix', undefined, () => typed.mirror({ prefix: long })],
  ['mirror', 'an unreadable value', 'shop', async () => (await typed.mirror({ prefix: '' })).get('shop')],
  ['mirror', 'its end', undefined, closedMirror],
  ['lock', 'a key with data', 'shop', () => tenant.lock('shop', { timeoutMs: 50 })],
  ['lock', 'its loss', 'job', lostLock],
  ['tryLock', 'a long key', long, () => tenant.tryLock(long)],
  ['watchLock', 'a long key', long, () => first(tenant.watchLock(long))],
  ['evictedPrefixes', 'a wrong option', undefined, () => tenant.evictedPrefixes(wrong)],
  ['release', 'a lost node', 'job', failedRelease],
  ['transaction', 'a wrong option', undefined, () => tenant.transaction(() => 1, wrong)],
  ['transaction', 'a closed client', undefined, afterClose(() => typed.transaction(() => 1))],
  ['tx.get', 'an unreadable value', 'shop', () => typed.transaction((tx) => tx.get('shop'))],
  [
    'tx.getEntry',
    'an unreadable value',
    'shop',
    () => client.transaction((tx) => typed.in(tx).getEntry('shop')),
  ],
  [
    'tx.has',
    'a long key',
    long,
    () => client.namespace('other').transaction((tx) => tenant.in(tx).has(long)),
  ],
  ['tx.put', 'a long key', long, () => tenant.transaction((tx) => tx.put(long, 'x'))],
  ['tx.delete', 'a long key', long, () => tenant.transaction((tx) => tx.delete(long))],
  ['commit', 'a wrong option', undefined, () => tenant.commit({}, wrong)],
  ['commit', 'a long key', long, () => tenant.commit({ checks: [{ key: long, ifAbsent: true }] })],
  ['in', 'another client', undefined, () => cluster.client().transaction((tx) => tenant.in(tx))],
  ['namespace', 'a colon', undefined, () => tenant.namespace('a:b')],
];

it.each(cases)(
  'the error of %s for %s has the prefix, and does not print it',
  async (operation, _, key, call) => {
    const error = await errorOf(call);
    expect([error.operation, error.prefix, error.key]).toEqual([operation, prefix, key]);
    expect(`${inspect(error)} ${JSON.stringify(error)}`).not.toContain(prefix);
  },
);

it('the table has a case for every method of a namespace and a typed client', () => {
  const prototypes = [tenant, typed, Object.getPrototypeOf(typed)].map(Object.getPrototypeOf);
  const tested = ['constructor', 'prefix', 'typed', ...cases.map(([operation]) => operation)];
  expect(prototypes.flatMap(Object.getOwnPropertyNames).filter((name) => !tested.includes(name))).toEqual([]);
});

it('a key outside all namespaces has an empty prefix, also in the transaction of a namespace', async () => {
  const error = await errorOf(() => tenant.transaction((tx) => client.in(tx).put(`${long}k`, 'x')));
  expect([error.prefix, error.key]).toEqual(['', `${long}k`]);
});

it('calls that fail together each have their own prefix', async () => {
  cluster.cutOff('a');
  const calls = [1, 2].map((id) => errorOf(() => client.namespace(id).get('a', { timeoutMs: 100 })));
  expect((await Promise.all(calls)).map((error) => error.prefix)).toEqual(['1:', '2:']);
});

it('the reason of a signal gets no prefix, because other calls share it', async () => {
  const reason = new KvError('closed', 'the request has ended');
  const controller = new AbortController();
  const { signal } = controller;
  await tenant.mirror({ prefix: '', signal });
  const calls = [
    tenant.get('a', { signal }),
    tenant.commit({ writes: [{ type: 'delete', key: 'a' }] }, { signal }),
    first(tenant.watch({ prefix: '', signal })),
  ];
  controller.abort(reason);
  for (const error of await Promise.all(calls.map((call) => errorOf(() => call)))) expect(error).toBe(reason);
  expect([reason.operation, reason.prefix]).toEqual([undefined, '']);
});
