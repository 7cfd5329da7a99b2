import { expect, it } from '@jest/globals';

import { createTickingTime } from './ticking-time.adapter.js';

it('lets no time-out fire because the process was held up', async () => {
  const { timers, sleep } = createTickingTime();
  let hasFired = false;
  const cancel = timers.after(100, () => (hasFired = true));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  await sleep(1);
  cancel();
  expect(hasFired).toBe(false);
});

it('fires timers in the order of their time, except those that were cancelled', async () => {
  const { timers, sleep } = createTickingTime();
  const fired: string[] = [];
  timers.after(30, () => fired.push('late'));
  timers.after(1, () => {
    fired.push('early');
    cancel();
  });
  const cancel = timers.after(1, () => fired.push('cancelled'));
  await sleep(30);
  expect(fired).toEqual(['early', 'late']);
});

it('has reached the date of a timer when the timer fires', async () => {
  const { clock, sleep } = createTickingTime();
  const dueMs = clock.nowMs() + 10;
  await sleep(10);
  expect(clock.nowMs()).toBeGreaterThanOrEqual(dueMs);
});
