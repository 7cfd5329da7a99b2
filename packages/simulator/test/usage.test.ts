import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { type TestCluster, testCluster } from '../src/index.js';

let cluster: TestCluster;
let client: KvClient;

beforeAll(async () => {
  cluster = await testCluster({ nodes: 5, time: 'ticking', quotas: { 'shop:': 10_000_000, 'other:': 1 } });
  client = cluster.client();
  const entries = (prefix: string, count: number) =>
    Array.from({ length: count }, (_, index): [string, string] => [`${prefix}${index}`, 'v'.repeat(100)]);
  await client.putMany(entries('shop:cart/', 300), { consistency: 'all', ttlMs: 3_600_000 });
  await client.putMany([...entries('shop:price/', 100), ...entries('gone:', 50)], { consistency: 'all' });
  await client.put('image/logo', 'v'.repeat(1_000_000), { consistency: 'all' });
  await client.clear({ prefix: 'gone:', consistency: 'all' });
});
afterAll(() => cluster.stop());

const namesOf = (rows: readonly { name: Buffer }[]) => rows.map(({ name }) => name.toString());

describe('top', () => {
  /** Repeats the operations for as long as the nodes watch. */
  async function topDuring(operate: () => Promise<unknown>, prefix?: string) {
    const top = client.top({ prefix, durationMs: 200 });
    let isWatching = true;
    void top.finally(() => (isWatching = false));
    while (isWatching) await operate();
    return top;
  }

  it('shows the hottest keys and prefixes, with reads apart from writes', async () => {
    const { keys, prefixes } = await topDuring(() =>
      Promise.all([client.get('hot:a'), client.get('hot:a'), client.get('hot:a'), client.delete('warm/b')]),
    );
    expect([namesOf(keys), namesOf(prefixes)]).toEqual([
      ['hot:a', 'warm/b'],
      ['hot:', 'warm/'],
    ]);
    expect(keys).toMatchObject([{ writesPerSecond: 0 }, { readsPerSecond: 0 }]);
  });

  it('shows the keys of commits, and only those under its prefix', async () => {
    const commit = () => client.transaction((tx) => ['hot:a', 'warm/b'].forEach((key) => tx.delete(key)));
    expect(namesOf((await topDuring(commit, 'warm')).keys)).toEqual(['warm/b']);
    // An intent that is not settled yet would count as a key in later tests.
    await client.deleteMany(['hot:a', 'warm/b'], { consistency: 'all' });
  });

  it('knows no key that was used before it looked', async () => {
    expect((await client.top({ durationMs: 1 })).keys).toEqual([]);
  });

  it.each([0, 1.5, 10_001])('refuses to watch for %d ms', async (durationMs) => {
    await expect(client.top({ durationMs })).rejects.toThrow(
      'durationMs must be a whole number from 1 to 10000',
    );
  });
});

describe('usage', () => {
  it('counts each key once, and no deleted one', async () => {
    const { total, prefixes, keys, sampledKeys, missingMembers } = await client.usage();
    expect([total!.keys, sampledKeys, missingMembers]).toEqual([401, undefined, []]);
    expect([namesOf(prefixes), namesOf(keys)[0]]).toEqual([['image/', 'shop:', 'shop:cart/'], 'image/logo']);
  });

  it('looks within a prefix, and shows its quota and what never expires', async () => {
    const { total, prefixes, quotas } = await client.usage({ prefix: 'shop:' });
    expect(namesOf(prefixes)).toEqual(['shop:cart/', 'shop:price/']);
    expect(prefixes).toMatchObject([
      { keys: 300, bytesWithoutExpiry: 0 },
      { keys: 100, bytes: total!.bytesWithoutExpiry },
    ]);
    const statuses = await Promise.all(cluster.endpoints.map((endpoint) => client.status(endpoint)));
    const usedBytes = Math.max(...statuses.map((status) => status.quotas![0]!.usedBytes));
    expect(quotas).toMatchObject([{ quota: { prefix: 'shop:', usedBytes } }]);
  });

  it('answers more callers than a node serves at a time', async () => {
    const answers = await Promise.all(Array.from({ length: 30 }, () => client.usage()));
    expect(new Set(answers.map(({ total }) => total!.keys))).toEqual(new Set([401]));
  });

  it('finds all keys while one node is dead and another is cut off, and names the two', async () => {
    cluster.nodes[3]!.kill();
    cluster.cutOff('e');
    const { total, missingMembers } = await cluster.client().usage();
    expect([total!.keys, missingMembers]).toEqual([401, ['d', 'e']]);
  });
});
