import { expect, it } from '@jest/globals';

import { simulateDrawn as simulate } from '../src/index.js';

it('a simulation without faults keeps serving while a session of one hour expires', async () => {
  const { result } = await simulate({
    // Clocks that ran at the rates of this seed would be too far apart after 75 minutes.
    seed: 2,
    scenario: async ({ client, nodes, sleep }) => {
      const kv = client();
      await kv.put('session:1', 'ada', { ttlMs: 3_600_000 });
      await sleep(75 * 60_000);
      await kv.put('session:2', 'bob', { ttlMs: 3_600_000 });
      const serving = nodes.filter(({ isServing }) => isServing).length;
      return [serving, await kv.get('session:1'), await kv.get('session:2')];
    },
  });
  expect(result).toEqual([3, undefined, 'bob']);
});
