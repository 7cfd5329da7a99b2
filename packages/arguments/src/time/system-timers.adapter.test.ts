import { expect, it } from '@jest/globals';

import { systemTimers } from './system-timers.adapter.js';
import { sleep } from './timers.js';

it.each([false, true])(
  'a timer for over 25 days does not fire at once (waitsForReads: %s)',
  async (waitsForReads) => {
    const timers = systemTimers({ waitsForReads });
    let hasFired = false;
    const cancel = timers.after(2 ** 31, () => (hasFired = true));
    // Node gives a delay that is too long 1 ms instead, and fires timers of equal delay in order.
    await sleep(timers, 1);
    cancel();
    expect(hasFired).toBe(false);
  },
);

it('a timer that waits for reads can still be cancelled after its delay has passed', async () => {
  const timers = systemTimers({ waitsForReads: true });
  let hasFired = false;
  timers.after(1, () => cancel());
  const cancel = timers.after(1, () => (hasFired = true));
  await sleep(timers, 1);
  expect(hasFired).toBe(false);
});
