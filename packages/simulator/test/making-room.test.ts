/** A commit passes a full quota or a full node if it frees more there than it stores there. */
import { afterEach, describe, expect, it } from '@jest/globals';
import type { CommitWrite, KvClient } from '@kv/client';

import { type TestCluster, testCluster, type TestClusterOptions } from '../src/index.js';

const full = { code: 'memory-full', outcome: 'not-applied' };
const text = (length: number): string => 'v'.repeat(length);
const remove = (key: string): CommitWrite<string, string> => ({ type: 'delete', key });
const put = (key: string, length: number): CommitWrite<string, string> => ({
  type: 'put',
  key,
  value: text(length),
});

let cluster: TestCluster;
afterEach(() => cluster.stop());

/** Stores `team:0` to `team:19` with 20,000 bytes each, which is far above the limits of these tests. */
async function startFull(options: TestClusterOptions): Promise<KvClient> {
  cluster = await testCluster({ time: 'ticking', ...options });
  // A client that keeps the order of its calls would not let its commits race.
  const client = cluster.client({ ordering: false });
  const fill = (index: number) =>
    client.put(`team:${index}`, text(20_000), { consistency: 'all', ignoreQuota: true });
  await Promise.all(Array.from({ length: 20 }, (_, index) => fill(index)));
  // A memory limit admits no such overshoot. So a last, large value ends in the reserve.
  if (options.memoryBytesMax !== undefined)
    await client.put('ballast', text(1_000_000), { consistency: 'all' });
  await expect(client.put('team:new', 'v')).rejects.toMatchObject({ code: 'memory-full' });
  return client;
}

const quotas = { 'team:': 10_000, 'other:': 1 };

describe.each<[string, TestClusterOptions]>([
  ['a full quota', { quotas }],
  ['a full quota on six nodes', { quotas, nodes: 6 }],
  ['full nodes', { memoryBytesMax: 1 << 20 }],
])('with %s', (_, options) => {
  it('a commit passes if it frees more than it stores, and otherwise changes nothing', async () => {
    const client = await startFull(options);
    const commit = (...writes: CommitWrite<string, string>[]) => client.commit({ writes });
    await expect(commit(remove('team:0'), put('team:a', 20_000))).rejects.toMatchObject(full);
    await expect(commit(remove('team:absent'), put('team:a', 1))).rejects.toMatchObject(full);
    expect(await client.getMany(['team:0', 'team:a'])).toEqual([text(20_000), undefined]);

    const counter = { type: 'increment', key: 'team:count', by: 1 } as const;
    expect(await commit(remove('team:0'), put('team:a', 19_000), counter)).toMatchObject({ applied: true });
    expect(await commit(put('team:1', 19_000), put('team:2', 20_500))).toMatchObject({ applied: true });
    expect(await client.getMany(['team:0', 'team:a', 'team:count', 'team:2'])).toEqual([
      undefined,
      text(19_000),
      '1',
      text(20_500),
    ]);
  });

  it('of commits at once, each is judged by itself, and a value is freed only once', async () => {
    const client = await startFull(options);
    const isApplied = (deleted: string, key: string, length: number) =>
      client.commit({ writes: [remove(deleted), put(key, length)] }).then(
        ({ applied }) => applied,
        (error: unknown) => (expect(error).toMatchObject(full), false),
      );
    const lengths = [100, 30_000, 100, 30_000, 100, 100];
    const [own, shared] = await Promise.all([
      Promise.all(lengths.map((length, index) => isApplied(`team:${index}`, `team:own:${index}`, length))),
      Promise.all(['a', 'b', 'c', 'd'].map((name) => isApplied('team:19', `team:${name}`, 15_000))),
    ]);
    expect(own).toEqual(lengths.map((length) => length < 20_000));
    expect(shared.filter(Boolean)).toHaveLength(1);
  });
});

it('room under one quota does not count under another, and a key without a quota needs none', async () => {
  const client = await startFull({ quotas });
  await client.put('other:0', 'v', { consistency: 'all' });
  await expect(client.commit({ writes: [remove('team:0'), put('other:1', 1)] })).rejects.toMatchObject({
    reason: 'quota-full',
    message: expect.stringContaining('"other:"'),
  });
  const writes = [remove('team:0'), put('team:a', 1), put('free', 50_000)];
  expect(await client.commit({ writes })).toMatchObject({ applied: true });
});

it('commits stop passing a full quota once it has grown by its reserve', async () => {
  const client = await startFull({ quotas, nodes: 1 });
  const swap = (index: number) =>
    client.commit({ writes: [remove(`team:${index}`), put(`team:copy:${index}`, 1)] });
  await swap(0);
  // This stands in for many puts that have each raced a commit, and brought back the value that it deleted.
  await client.put('team:back', text(6_100_000), { ignoreQuota: true });
  await expect(swap(1)).rejects.toMatchObject({ reason: 'quota-full' });
  await client.delete('team:back');
  expect(await swap(1)).toMatchObject({ applied: true });
});
