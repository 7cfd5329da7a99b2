/** These are the rows of the table on network partitions in CONCEPTS. */
import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { simulateDrawn as simulate } from '../src/index.js';

/** Tries each kind of operation on a key of its own, and returns the names of those that succeed. */
async function succeeding(kv: KvClient, side: string): Promise<string[]> {
  const operations: Record<string, (key: string) => Promise<unknown>> = {
    increment: (key) => kv.increment(key),
    lock: async (key) => (await kv.lock(key)).release(),
    commit: (key) =>
      kv.commit({ writes: [1, 2].map((n) => ({ type: 'put', key: `${key}${n}`, value: 'v' })) }),
  };
  for (const consistency of ['one', 'quorum', 'linearizable', 'all'] as const) {
    operations[`get ${consistency}`] = (key) => kv.get(key, { consistency });
    operations[`put ${consistency}`] = (key) => kv.put(key, 'v', { consistency });
    operations[`delete ${consistency}`] = (key) => kv.delete(key, { consistency });
  }
  const names = Object.keys(operations);
  const results = await Promise.allSettled(names.map((name) => operations[name]!(`${side} ${name}`)));
  return names.filter((_, index) => results[index]!.status === 'fulfilled');
}

const plainAt = (...levels: string[]) =>
  levels.flatMap((level) => [`get ${level}`, `put ${level}`, `delete ${level}`]);

it('in a network partition the majority serves all but level ALL, and the minority only level ONE', async () => {
  await simulate({
    nodes: 3,
    seed: 1,
    scenario: async ({ client, partition, sleep }) => {
      const minority = client({}, ['a']);
      const majority = client({}, ['b', 'c']);
      await minority.put('k', 'before', { consistency: 'all' });
      const heal = partition(['a', minority], ['b', 'c', majority]);
      await sleep(90_000);

      expect(await succeeding(majority, 'majority')).toEqual([
        'increment',
        'lock',
        'commit',
        ...plainAt('one', 'quorum', 'linearizable'),
      ]);
      expect(await succeeding(minority, 'minority')).toEqual(plainAt('one'));

      await majority.put('k', 'of the majority');
      expect(await minority.get('k', { consistency: 'one' })).toBe('before');
      await sleep(1_000);
      await minority.put('k', 'of the minority', { consistency: 'one' });
      heal();
      await sleep(30_000);
      expect(await majority.get('k')).toBe('of the minority');
    },
  });
}, 60_000);
