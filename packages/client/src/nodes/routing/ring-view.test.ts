import { expect, it } from '@jest/globals';
import { DescribeResponse } from '@kv/proto';

import { ringViewOf } from './ring-view.js';

it.each([
  { leaving: [], asked: ['a', 'b', 'c'] },
  { leaving: [2], asked: ['a', 'c'] },
  { leaving: [1, 2, 3], asked: ['a', 'b', 'c'] },
])('operations go to $asked while the owners $leaving are leaving the partition', ({ leaving, asked }) => {
  const ring = ringViewOf(
    DescribeResponse.fromPartial({
      members: ['a', 'b', 'c', 'd'].map((address, place) => ({ address, number: place + 1 })),
      partitions: [{ members: [3, 1, 2], leaving }],
      keyHash: { algorithm: 'xxh32', shift: 32 },
    }),
  )!;
  expect(ring.ownersOf(0).map((place) => ring.addresses[place])).toEqual(asked);
});

it('routes keys if a custom transport omits the field `leaving`', () => {
  const described = DescribeResponse.fromPartial({
    members: [{ address: 'a', number: 1 }],
    keyHash: { algorithm: 'xxh32', shift: 32 },
  });
  expect(ringViewOf({ ...described, partitions: [{ members: [1] } as never] })?.ownersOf(0)).toEqual([0]);
});
