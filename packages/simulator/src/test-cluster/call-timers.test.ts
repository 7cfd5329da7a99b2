import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { callTimers } from './call-timers.js';

it('the calls of a node that has ended leave no timer that keeps a test run alive', () => {
  const real = createManualTimers(createManualClock());
  const timers = callTimers(real);
  const fired: string[] = [];
  timers.after(12_000, () => fired.push('waiting'));
  timers.after(12_000, () => fired.push('answered'))();
  real.advance(1);
  expect(fired).toEqual([]);
  timers.expire();
  timers.after(2_000, () => fired.push('later'));
  real.advance(0);
  expect([fired, real.pending]).toEqual([['waiting', 'later'], 0]);
});
