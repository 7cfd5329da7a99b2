import { expect, it } from '@jest/globals';

import { ownerSizes } from './owner-sizes.js';

it('estimates each owner by the partitions that it shares with this member, and by its number of partitions', () => {
  const sets = [
    { owners: [1, 2], partitions: [0, 1] },
    { owners: [1, 3], partitions: [2] },
  ];
  const shares = new Map([
    [1, 3],
    [2, 4],
    [3, 1],
  ]);
  const sizes = ownerSizes(sets, shares, { partitionBytes: () => [100, 300, 50, 0], keptBytes: 900 });
  expect(Object.fromEntries(sizes)).toEqual({ 1: 900, 2: 1_600, 3: 100 });
});
