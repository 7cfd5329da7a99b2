import { afterEach, expect, it } from '@jest/globals';
import type { KvError } from '@kv/errors';
import { ChangeRequest } from '@kv/proto';

import type { NodeComposition, NodeOptions } from '../src/index.js';
import {
  createInMemoryCluster,
  type InMemoryCluster,
  startInMemoryCluster,
  until,
} from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const memoryBytesMax = 1_000_000;
/** About 240 of these values reach the threshold, and 340 the limit. */
const value = Buffer.alloc(2_000, 'v');
const ids = ['a', 'b', 'c'];
const evicting = { memoryBytesMax, evictPrefixes: ['cache:'] };
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

async function start(...options: Partial<NodeOptions>[]): Promise<void> {
  cluster = createInMemoryCluster(3);
  const nodes = await Promise.all(
    ids.map((id, index) => cluster.start(id, { ...evicting, ...options[index] })),
  );
  await Promise.all(nodes.map((node) => node.serving()));
  await sleep(1_500);
}

const keysOf = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index}`);
const request = (key: string) => ({ key: Buffer.from(key), consistency: 'quorum' }) as const;
const evictedKeys = async (id: string) => (await cluster.status(id)).eviction?.evictedKeys ?? 0;

/** Puts 100 keys a second. */
async function put(keys: readonly string[], meanwhile?: () => Promise<unknown>): Promise<void> {
  const { coordinator } = cluster.node('a');
  for (let first = 0; first < keys.length; first += 10) {
    const some = keys.slice(first, first + 10);
    await Promise.all(some.map((key) => coordinator.put({ ...request(key), value, wantPrevious: false })));
    await meanwhile?.();
    await sleep(100);
  }
}

async function present(keys: readonly string[], through = 'a'): Promise<string[]> {
  const results = await Promise.all(keys.map((key) => cluster.node(through).coordinator.get(request(key))));
  return keys.filter((_, index) => results[index]!.found);
}

it('takes three times what fits, and keeps the other keys and the cached keys that are in use', async () => {
  await start();
  const [sessions, hot] = [keysOf('session:', 40), keysOf('cache:hot', 5)];
  await put([...sessions, ...hot]);
  await put(keysOf('cache:', 1_000), () => Promise.all(ids.map((id) => present(hot, id))));
  expect(await present([...sessions, ...hot])).toEqual([...sessions, ...hot]);
  expect(await present(keysOf('cache:', 200))).toEqual([]);
  await sleep(30_000);
  for (const id of ids) {
    const { memoryBytes, eviction } = await cluster.status(id);
    expect(memoryBytes / memoryBytesMax).toBeGreaterThan(0.6);
    expect(memoryBytes / memoryBytesMax).toBeLessThan(0.72);
    expect(eviction).toMatchObject({ prefixes: ['cache:'], isExhausted: false });
  }
});

it.each(['quorum', 'one'] as const)(
  'keeps the keys that are read at %s through one node, until they are no longer read',
  async (consistency) => {
    await start();
    const hot = keysOf('cache:hot', 30);
    const read = (key: string) => cluster.node('b').coordinator.get({ ...request(key), consistency });
    await put([...hot, ...keysOf('cache:', 700)], () => Promise.all(hot.map(read)));
    expect(await present(hot)).toEqual(hot);
    await put(keysOf('cache:more', 600));
    expect(await present(hot)).toEqual([]);
  },
);

it('goes on while the other owners do not say which keys they have served', async () => {
  const unanswered: NodeComposition = {
    evictorPorts: (ports) => ({
      ...ports,
      askForUsage: (_member, _question, timeoutMs) =>
        sleep(timeoutMs).then(() => Promise.reject(new Error('no answer'))),
    }),
  };
  cluster = createInMemoryCluster(3);
  await Promise.all(ids.map(async (id) => (await cluster.start(id, evicting, unanswered)).serving()));
  await put(keysOf('cache:', 700));
  expect(await present(keysOf('cache:', 100))).toEqual([]);
});

const remove = (...members: string[]) => cluster.node('a').change(ChangeRequest.create({ remove: members }));

it.each(['running', 'dead'])(
  'shrinks a full cache so that a %s member can be removed, while puts go on',
  async (state) => {
    cluster = await startInMemoryCluster(4, evicting);
    const sessions = keysOf('session:', 40);
    await put([...sessions, ...keysOf('cache:', 800)]);
    if (state === 'dead') await cluster.node('d').stop({ drainMs: 0 });
    await Promise.all([remove('d'), put(keysOf('cache:more', 500))]);
    await until(() => cluster.node('a').members().length === 3);
    expect(await present(sessions)).toEqual(sessions);
    expect((await cluster.status('a')).keys).toBeGreaterThan(150);
  },
);

it('refuses a removal for which eviction cannot make room', async () => {
  cluster = await startInMemoryCluster(5, evicting);
  await put([...keysOf('session:', 370), ...keysOf('cache:', 10)]);
  await expect(remove('d', 'e')).rejects.toThrow('raise its --memory-limit, or delete keys');
});

it('makes room for the member with the lowest limit', async () => {
  await start({ memoryBytesMax: 10 * memoryBytesMax }, { memoryBytesMax: 10 * memoryBytesMax });
  await put(keysOf('cache:', 600));
  expect((await cluster.status('c')).memoryBytes).toBeLessThan(memoryBytesMax);
});

it('goes on while a member is down, and brings no evicted value back with it', async () => {
  await start();
  const old = keysOf('cache:old', 100);
  await put(old);
  await cluster.node('c').stop({ drainMs: 0 });
  await put(keysOf('cache:', 700));
  expect(await present(old)).toEqual([]);
  await (await cluster.start('c', evicting)).serving();
  expect(await present(old, 'c')).toEqual([]);
  await until(async () => (await cluster.status('c')).keys === (await cluster.status('a')).keys);
  expect(await present(old, 'c')).toEqual([]);
});

it('lets other keys use the whole limit, and then says that nothing is left to evict', async () => {
  await start();
  await put(keysOf('cache:', 100));
  await put(keysOf('session:', 300));
  await until(async () => (await cluster.status('a')).eviction?.isExhausted === true);
  // Right after the last cached key has gone, a refusal may still come from the room that it took.
  await sleep(3_000);
  await expect(put(keysOf('more:', 100))).rejects.toMatchObject({
    code: 'memory-full',
    reason: 'eviction-exhausted',
    message: expect.stringContaining('nothing is left to evict'),
  });
  expect(await present(keysOf('cache:', 100))).toEqual([]);
  expect((await cluster.status('a')).eviction?.doPrefixesDiffer).toBe(false);
  expect(await present(keysOf('session:', 300))).toHaveLength(300);
});

it.each([0, 280])('tells a burst beside %i other keys that eviction is behind', async (sessions) => {
  await start();
  await put(keysOf('session:', sessions));
  await sleep(20_000);
  const putCached = (key: string) =>
    cluster.node('a').coordinator.put({ ...request(key), value, wantPrevious: false });
  const outcomes = await Promise.allSettled(keysOf('cache:', 400).map(putCached));
  const refused = outcomes.filter((outcome) => outcome.status === 'rejected');
  const reasons = refused.map(({ reason }) => (reason as KvError).reason);
  expect(new Set(reasons)).toEqual(new Set(['eviction-behind']));
  await sleep(10_000);
  await putCached('cache:later');
});

it('finds a few large cached values among many small keys that must stay, and says that it will', async () => {
  cluster = createInMemoryCluster(1);
  const options = {
    memoryBytesMax: 8_000_000,
    evictPrefixes: ['cache:', 'cache:image:'],
    quotas: { 'user:': 1e9 },
  };
  await (await cluster.start('a', options)).serving();
  const putOf = (key: string, bytes: number) =>
    cluster.node('a').coordinator.put({ ...request(key), value: Buffer.alloc(bytes), wantPrevious: false });
  for (let batch = 0; (await cluster.status('a')).memoryBytes < 6_600_000; batch += 1)
    await Promise.all(keysOf(`user:${batch}:`, 1_000).map((key) => putOf(key, 1)));
  await until(async () => (await cluster.status('a')).eviction?.isExhausted === true);
  const outcomes = await Promise.allSettled(keysOf('cache:image:', 8).map((key) => putOf(key, 400_000)));
  expect(outcomes.at(-1)).toMatchObject({ reason: { reason: 'eviction-behind' } });
  await sleep(1_500);
  await putOf('user:later', 1);
  expect((await cluster.status('a')).memoryBytes).toBeLessThan(0.95 * options.memoryBytesMax);
});

it('evicts nothing while one owner lacks the flag', async () => {
  await start({}, {}, { evictPrefixes: undefined });
  await expect(put(keysOf('cache:', 400))).rejects.toMatchObject({ code: 'memory-full' });
  await sleep(5_000);
  expect(await Promise.all(ids.map(evictedKeys))).toEqual([0, 0, 0]);
  await until(async () => (await cluster.status('a')).eviction?.doPrefixesDiffer === true);
  expect((await cluster.status('c')).eviction).toBeUndefined();
});

it('refuses to start with an empty prefix', async () => {
  cluster = createInMemoryCluster(1);
  await expect(cluster.start('a', { evictPrefixes: [''] })).rejects.toThrow('would match every key');
});
