import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { yieldBytesPerSecondMin, yieldFactor, yieldMsMax } from '../limits.js';
import { createPacer } from './pacer.js';

const mebibyte = 1024 * 1024;

it.each([
  ['only to keep its rate without load', { workMs: 2, bytes: 3 * mebibyte, isLoaded: false }, 1],
  ['for as long as its bytes are worth', { workMs: 2, bytes: 30 * mebibyte, isLoaded: true }, 30],
  ['longer than it worked under load', { workMs: 2, bytes: mebibyte, isLoaded: true }, 2 * yieldFactor],
  ['little after a small piece', { workMs: 20, bytes: yieldBytesPerSecondMin / 500, isLoaded: true }, 2],
  ['briefly after a member that hung', { workMs: 5_000, bytes: mebibyte, isLoaded: true }, yieldMsMax],
])('background work rests %s', async (_how, { workMs, bytes, isLoaded }, restMs) => {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const pacer = createPacer(
    { bytesPerSecondMax: 1_000 * mebibyte, atOnceMax: 1, isUnderLoad: () => isLoaded },
    { clock, timers },
  );
  const endedAtMs = await pacer.run(() => {
    clock.advance(workMs);
    return Promise.resolve({ bytes, result: clock.monotonicMs() });
  });
  const next = pacer.run(() => Promise.resolve({ bytes: 0, result: clock.monotonicMs() }));
  await timers.advanceAsync(1_000);
  expect((await next) - endedAtMs).toBeCloseTo(restMs);
});

it('a transfer and a repair together keep one rate', async () => {
  const clock = createManualClock();
  const ports = { clock, timers: createManualTimers(clock) };
  const pace = { bytesPerSecondMax: 10 * mebibyte, atOnceMax: 1 };
  const repair = createPacer(pace, ports);
  let moved = 0;
  for (const pacer of [repair, createPacer({ ...pace, within: repair }, ports)]) {
    for (let piece = 0; piece < 20; piece += 1)
      void pacer.run(() => Promise.resolve({ bytes: mebibyte, result: (moved += 1) }));
  }
  await ports.timers.advanceAsync(950);
  expect(moved).toBe(10);
});
