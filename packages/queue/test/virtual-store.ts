import { open } from '@kv/storage';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import { Queue } from '../src/index.js';

/** Opens a store in memory on a time that passes only with `pass`. Each `newQueue` stands for a process, whose timers may be late. */
export async function virtualStore() {
  const clock = createManualClock({ nowMs: 1.8e12 });
  const timers = createManualTimers(clock);
  const store = await open(':memory:', {}, { clock, timers });
  let seed = 0;
  const newQueue = (lateMs = 0) =>
    new Queue(store, 'mail', {
      clock,
      timers: { ...timers, after: (delayMs, callback) => timers.after(delayMs + lateMs, callback) },
      random: createSeededRandom((seed += 1)),
    });
  return {
    newQueue,
    sleep: (ms: number) => new Promise<void>((resolve) => timers.after(ms, resolve)),
    pass: (ms: number) => timers.advanceAsync(ms),
    /** Awaits a call that needs a turn of the timers. */
    run: (call: Promise<unknown>) => Promise.all([call, timers.advanceAsync(1)]),
    [Symbol.asyncDispose]: () => store.close(),
  };
}
