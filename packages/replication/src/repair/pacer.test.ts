import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { yieldFactor, yieldMsMax } from '../limits.js';
import { createPacer } from './pacer.js';

it.each([
  ['not at all without clients', { workMs: 2, bytes: 0, batches: 0 }, 0],
  ['for as long as its bytes are worth', { workMs: 2, bytes: 30, batches: 1 }, 30],
  ['longer than it worked beside clients', { workMs: 2, bytes: 0, batches: 1 }, 2 * yieldFactor],
  ['briefly after a member that did not answer', { workMs: 5_000, bytes: 0, batches: 1 }, yieldMsMax],
])('background work rests %s', async (_how, { workMs, bytes, batches }, restMs) => {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const yieldsTo = { batches: 7 };
  const pacer = createPacer({ bytesPerSecondMax: 1_000, atOnceMax: 1, yieldsTo }, { clock, timers });
  const endedAtMs = await pacer.run(() => {
    clock.advance(workMs);
    yieldsTo.batches += batches;
    return Promise.resolve({ bytes, result: clock.monotonicMs() });
  });
  const next = pacer.run(() => Promise.resolve({ bytes: 0, result: clock.monotonicMs() }));
  await timers.advanceAsync(1_000);
  expect((await next) - endedAtMs).toBe(restMs);
});
