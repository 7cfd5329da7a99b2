import { afterEach, describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';
import { createRecordingLogger } from '@kv/testing';

import { type TestCluster, testCluster, type TestClusterOptions } from '../src/index.js';

const quotaBytes = 20_000;
const value = 'v'.repeat(1_000);
const refusal = {
  code: 'memory-full',
  reason: 'quota-full',
  outcome: 'not-applied',
  message: expect.stringContaining('the quota of 20000 bytes for "team:" is full'),
};

let cluster: TestCluster | undefined;
afterEach(() => cluster?.stop());

async function start(options: TestClusterOptions = {}): Promise<KvClient> {
  cluster = await testCluster({ time: 'ticking', quotas: { 'team:': quotaBytes }, ...options });
  return cluster.client();
}

/** Puts new keys until the quota refuses one. Each is stored on all its owners, so that they judge alike. */
async function fill(client: KvClient, options: { ttlMs?: number } = {}): Promise<void> {
  for (let index = 0; index < 100; index += 1) {
    const put = client.put(`team:${index}`, value, { consistency: 'all', ...options });
    if (
      await put.then(
        () => false,
        () => true,
      )
    )
      return expect(put).rejects.toMatchObject(refusal);
  }
  throw new Error('the quota refused nothing');
}

async function usedBytes(client: KvClient, node = 0): Promise<number> {
  return (await client.status(cluster!.endpoints[node]!)).quotas![0]!.usedBytes;
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await cluster!.advanceTime(1_000);
}

describe('a prefix at its quota', () => {
  it('takes the puts that ask to ignore it, also through a node that forwards them', async () => {
    await fill(await start());
    // Each client begins at a random node.
    for (let index = 0; index < 8; index += 1) {
      const client = cluster!.client({ routing: false });
      const key = `team:restored:${index}`;
      await client.put(key, value, { ifAbsent: true, ignoreQuota: true });
      // The key has a promise now, so these join its queue.
      await client.put(key, `${value}.`, { ignoreQuota: true });
      await client.put(key, `${value}..`, { consistency: 'linearizable', ignoreQuota: true });
      await expect(client.put(key, `${value}...`)).rejects.toMatchObject(refusal);
    }
  });

  it('refuses every kind of write that adds data, stores nothing of it, and is logged once', async () => {
    const logger = createRecordingLogger();
    const client = await start({ logger });
    await fill(client);
    const before = await usedBytes(client);
    const writes = [
      ...(['one', 'quorum', 'all', 'linearizable'] as const).map(
        (consistency) => () => client.put('team:new', '', { consistency }),
      ),
      () => client.put('team:0', `${value}longer`),
      () => client.put('team:new', '', { ifAbsent: true }),
      () => client.update('team:0', (old) => `${old}longer`),
      () => client.increment('team:new'),
      () => client.transaction((tx) => ['other', 'team:new'].forEach((key) => tx.increment(key))),
      () => client.tryLock('team:new'),
      () => client.transaction((tx) => ['other', 'team:new'].forEach((key) => tx.put(key, '1'))),
    ];
    for (const write of writes) await expect(write()).rejects.toMatchObject(refusal);
    expect(await client.getMany(['team:new', 'other', 'team:0'])).toEqual([undefined, undefined, value]);
    expect(await usedBytes(client)).toBe(before);
    const lines = logger.messages('warn').filter((message) => message.includes('a quota is full'));
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.length).toBeLessThanOrEqual(cluster!.nodes.length);
  });

  it('goes on with other prefixes, and with writes that add nothing', async () => {
    const client = await start();
    await client.put('team:counter', '9', { consistency: 'all' });
    await fill(client);
    await client.put('teams', value);
    await client.put('team:0', 'w'.repeat(value.length));
    expect(await client.touch('team:1', { ttlMs: 60_000 })).toBe(true);
    expect(await client.increment('team:counter')).toBe(10);
    await client.transaction((tx) => ['other', 'team:counter'].forEach((key) => tx.increment(key, 1_000)));
    expect(await client.get('team:counter')).toBe('1010');
    expect(await client.put('team:2', `${value}longer`, { ifAbsent: true })).toMatchObject({
      applied: false,
    });
    await client.transaction((tx) => ['team:3', 'team:4'].forEach((key) => tx.delete(key)));
    expect(await client.has('team:3')).toBe(false);
  });

  it('keeps extending a lock that is held', async () => {
    const client = await start();
    const lock = await client.lock('team:lock', { ttlMs: 30_000 });
    await fill(client);
    const { version } = (await client.getEntry('team:lock'))!;
    await until(async () => (await client.getEntry('team:lock'))!.version.timestamp > version.timestamp);
    expect(lock.signal.aborted).toBe(false);
    await lock.release();
  });

  it('takes puts again once keys are deleted', async () => {
    const client = await start();
    await fill(client);
    await client.deleteMany(['team:0', 'team:1'], { consistency: 'all' });
    await client.put('team:new', value);
    expect(await client.get('team:new')).toBe(value);
  });

  it('takes puts again once keys have expired', async () => {
    const client = await start();
    await fill(client, { ttlMs: 20_000 });
    for (const node of [0, 1, 2]) await until(async () => (await usedBytes(client, node)) === 0);
    await client.put('team:new', value);
  });

  it('refuses as not applied while an owner is cut off', async () => {
    const client = await start();
    await fill(client);
    cluster!.cutOff('c');
    const bound = cluster!.client();
    for (let index = 0; index < 10; index += 1)
      await expect(bound.put(`team:new${index}`, value)).rejects.toMatchObject(refusal);
  });

  it('is still full after a restart', async () => {
    const client = await start({ nodes: 1 });
    await fill(client);
    const before = await usedBytes(client);
    const [node] = cluster!.nodes;
    await node!.stop();
    await node!.start();
    await node!.serving();
    await expect(cluster!.client().put('team:new', value)).rejects.toMatchObject(refusal);
    expect(await usedBytes(cluster!.client())).toBe(before);
  });

  it('is repaired on a node that missed its keys, also beyond the quota', async () => {
    const client = await start();
    await cluster!.nodes[2]!.stop();
    await Promise.allSettled(Array.from({ length: 100 }, (_, index) => client.put(`team:${index}`, value)));
    await cluster!.nodes[2]!.start();
    await cluster!.nodes[2]!.serving();
    const later = cluster!.client();
    await until(async () => (await usedBytes(later, 2)) === (await usedBytes(later, 0)));
    expect(await usedBytes(later, 2)).toBeGreaterThan(quotaBytes + 2 * value.length);
  });
});

it('a quota counts memory as the memory limit does', async () => {
  const client = await start({ nodes: 1, quotas: { 'team:': 2 ** 30 } });
  const memoryBytes = async () => (await client.status(cluster!.endpoints[0]!)).memoryBytes;
  const before = await memoryBytes();
  await client.putMany(Array.from({ length: 5_000 }, (_, index) => [`team:${index}`, 'v'.repeat(100)]));
  expect((await usedBytes(client)) / ((await memoryBytes()) - before)).toBeCloseTo(1, 1);
});

it.each<[TestClusterOptions, string]>([
  [{ quotas: { 'a:': 1, 'a:b': 1 } }, 'do not overlap'],
  [{ quotas: { 'a:': 1.5 } }, 'a whole number'],
  [{ quotas: ['a:=1'] as never }, 'expected an object'],
  [{ evictPrefixes: ['team:cache:'] }, '--quota "team:" overlaps --evict-prefix "team:cache:"'],
  [{ evictPrefixes: ['t'] }, '--quota "team:" overlaps --evict-prefix "t"'],
])('a node refuses to start with %j', async (options, problem) => {
  cluster = undefined;
  await expect(start(options)).rejects.toThrow(problem);
});

it('a node whose memory is full says so once in its log', async () => {
  const logger = createRecordingLogger();
  const client = await start({ nodes: 1, memoryBytesMax: 2 ** 20, logger });
  const stored = client.putMany(Array.from({ length: 2_000 }, (_, index) => [`other:${index}`, value]));
  await expect(stored).rejects.toThrow(/^\d{3,} of 2000 keys failed/);
  expect(logger.messages('warn').filter((message) => message.includes('full'))).toEqual([
    'the memory is full, so puts are refused',
  ]);
});
