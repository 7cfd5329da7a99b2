/** The time of the clusters in memory. It passes while a test file runs, and skips ahead whenever everything waits for a timer. */
import { afterAll, beforeAll } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

export const clock = createManualClock();
export const timers = createManualTimers(clock);

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => timers.after(ms, resolve));

let isPassing = true;
let passing: Promise<void>;

beforeAll(() => {
  passing = (async () => {
    while (isPassing) await timers.advanceAsync(20);
  })();
});

afterAll(() => {
  isPassing = false;
  return passing;
});
