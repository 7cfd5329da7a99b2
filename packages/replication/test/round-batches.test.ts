import { expect, it } from '@jest/globals';

import { settle, told, warmedUp } from './model/batch-world.js';
import { bytes } from './model/cluster.js';

it.each([
  ['a fast node asks one owner about all', false, [40], 1],
  ['a slow node asks the owners in turn about few', true, [16, 16, 8], 2],
])('%s of the keys that are updated together', async (_, isSlow, sizes, owners) => {
  const { coordinator, load, reads } = await warmedUp();
  load.isSlow = isSlow;
  const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
  for (let index = 0; index < 40; index += 1)
    coordinator.submit.forwarded({ key: bytes(`key-${index}`), update }, {}, told());
  await settle();
  const sent = reads.filter(({ to }) => to !== 1);
  expect(sent.map(({ request }) => request.keys.length)).toEqual(sizes);
  expect(new Set(sent.map(({ to }) => to)).size).toBe(owners);
});
