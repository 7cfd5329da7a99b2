import { expect, it } from '@jest/globals';

import { type Figures, metricTable } from './metric-table.js';

/** The members 1 and 2 share a zone, so each owns one of the two partitions. */
const layout = { copies: 3, owners: [1, 3, 4, 2, 3, 4] };

it.each([
  ['half of the members', [3, 4], undefined, 0],
  ['one owner of a partition', [1, 3], undefined, 1],
  ['no majority of the next owners', [3, 4], { copies: 3, owners: [1, 3, 4, 2, 3, 5] }, 1],
])('counts the partitions without a quorum at a node that reaches %s', (_, up, next, count) => {
  const members = [1, 2, 3, 4, 5].map((number) => ({ number, state: up.includes(number) ? 'up' : 'down' }));
  const [, read] = metricTable['kv_unreachable_partitions']!;
  expect(read({ members, view: { layout, next } } as unknown as Figures)).toBe(count);
});
