import { expect, it } from '@jest/globals';

import { virtualStore } from './virtual-store.js';

const range = (count: number) => Array.from({ length: count }, (_, index) => index);

it.each([
  { workers: 16, concurrency: 1, max: 100 },
  { workers: 8, concurrency: 5, max: 200 },
])('reaches a rate of $max with $workers workers whose few places are busy for long', async (load) => {
  await using world = await virtualStore();
  const { workers, concurrency, max } = load;
  const adding = world.newQueue().addMany(range(3 * max).map((data) => ({ data })));
  await Promise.all([adding, world.pass(1)]);
  let starts = 0;
  const handler = () => {
    starts += 1;
    return world.sleep(100);
  };
  range(workers).map(() => world.newQueue().work(handler, { concurrency, rate: { max, perMs: 1_000 } }));
  await world.pass(1_000);
  starts = 0;
  await world.pass(1_000);
  expect(starts).toBeGreaterThan(0.85 * max);
  expect(starts).toBeLessThanOrEqual(max);
});

it('lets groups take turns under a slow rate, although one of many workers gets all starts', async () => {
  await using world = await virtualStore();
  const adding = world.newQueue().addMany(range(100).map((data) => ({ data, group: `${data % 5}` })));
  await Promise.all([adding, world.pass(1)]);
  const groups: unknown[] = [];
  const rate = { max: 1, perMs: 1_000 };
  for (const index of range(16))
    world.newQueue(index === 0 ? 0 : 20).work((_, { group }) => groups.push(group), { rate });
  await world.pass(22_000);
  const lastRounds = groups.slice(-10).map(String).sort();
  expect(lastRounds.join('')).toBe('0011223344');
});
