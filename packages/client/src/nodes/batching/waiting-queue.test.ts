import { expect, it } from '@jest/globals';

import { type Placed, WaitingQueue } from './waiting-queue.js';

it('a write with a late deadline does not keep earlier writes from overtaking reads', () => {
  const queue = new WaitingQueue<Placed & { readonly name: string }>();
  queue.add({ name: 'read', endsAtMs: 5_000, place: undefined }, false);
  queue.add({ name: 'late write', endsAtMs: 5_700, place: undefined }, true);
  queue.add({ name: 'first write', endsAtMs: 5_000, place: undefined }, true);
  queue.add({ name: 'second write', endsAtMs: 5_000, place: undefined }, true);
  const order = Array.from({ length: queue.length }, () => queue.takeFirst().name);
  expect(order).toEqual(['first write', 'second write', 'read', 'late write']);
});

it('a retry finds its place near the front without passing the whole lane', () => {
  const queue = new WaitingQueue<Placed>();
  let looks = 0;
  const due = (ms: number): Placed => ({
    place: undefined,
    get endsAtMs() {
      looks += 1;
      return ms;
    },
  });
  for (let index = 0; index < 1_000; index += 1) queue.add(due(10 * index), true);
  looks = 0;
  queue.add(due(15), true);
  expect(looks).toBeLessThan(20);
  expect([0, 1, 2, 3].map(() => queue.takeFirst().endsAtMs)).toEqual([0, 10, 15, 20]);
});
