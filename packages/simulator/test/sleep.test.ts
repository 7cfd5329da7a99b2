import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { simulateDrawn as simulate } from '../src/index.js';

const hourMs = 3_600_000;

const reads: Record<string, (client: KvClient) => Promise<unknown>> = {
  'a get': (client) => client.get('session'),
  'a get at all': (client) => client.get('session', { consistency: 'all' }),
  'a get at one': (client) => client.get('session', { consistency: 'one' }),
  'a transaction': (client) => client.transaction((tx) => tx.get('session')),
  'a range': async (client) =>
    (await client.values({ prefix: 's' })[Symbol.asyncIterator]().next()).value as unknown,
  'a scan': async (client) => (await client.scan({ prefix: 's' }).next()).value?.value,
  'a failed condition': async (client) => {
    const result = await client.put('session', 'bob', { ifAbsent: true });
    return result.applied ? undefined : result.current.value;
  },
  'the previous value': async (client) => {
    const { previous } = await client.delete('session');
    return typeof previous === 'string' ? previous : undefined;
  },
};

async function readAfterJump(jumping: readonly number[], read: (client: KvClient) => Promise<unknown>) {
  const { result } = await simulate({
    nodes: 3,
    seed: 1,
    scenario: async ({ client, nodes, sleep }) => {
      const kv = client();
      await sleep(3_000);
      await kv.put('session', 'ada', { ttlMs: hourMs });
      // These puts leave the client a reserved version, with which its next write needs no timestamp from a node.
      for (let puts = 0; puts < 10; puts += 1) await kv.put('other', 'v').then(() => sleep(50));
      for (const index of jumping) nodes[index]!.jumpClock(8 * hourMs);
      return read(kv);
    },
  });
  return result;
}

it.each(Object.entries(reads))(
  'after all nodes have slept, %s does not show a key that expired meanwhile',
  async (_, read) => {
    expect(await readAfterJump([0, 1, 2], read)).toBeUndefined();
  },
);

it.each([0, 1, 2])('a wrong clock of node %i expires nothing, and fails no read', async (index) => {
  const readOften = async (client: KvClient) => {
    const values = new Set<unknown>();
    for (let round = 0; round < 10; round += 1)
      for (const name of ['a get', 'a transaction', 'a range']) values.add(await reads[name]!(client));
    return [...values];
  };
  expect(await readAfterJump([index], readOften)).toEqual(['ada']);
});
