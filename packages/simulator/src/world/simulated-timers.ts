import type { SimulatedClock } from './simulated-clock.js';
import type { SimulatedProcess } from './simulated-process.js';
import { labels, type World } from './world.js';

/** Fits every `Timers` port of this repository. */
export interface SimulatedTimers {
  after(delayMs: number, callback: () => void): () => void;
  nextTurn(callback: () => void): void;
}

/** Creates the timers of one process. They follow its machine's monotonic clock, and end with the process. */
export function createSimulatedTimers(
  world: World,
  { process, clock }: { readonly process: SimulatedProcess; readonly clock: SimulatedClock },
): SimulatedTimers {
  const turn = { process, label: labels.turn };
  const timer = { process, label: labels.timer };
  // A clock that nearly stands still may run again at any moment, so its timers look at it in between.
  const trueDelayMs = (localMs: number): number => Math.min(clock.trueDelayMs(localMs), 2 * localMs + 100);
  return {
    after(delayMs, callback) {
      if (!(delayMs >= 0)) throw new RangeError(`a timer needs a delay from 0, got ${delayMs}`);
      // As in Node, no timer is shorter than a millisecond.
      const waitMs = Math.max(1, delayMs);
      const dueMs = clock.monotonicMs() + waitMs;
      let cancel: () => void;
      function fire(): void {
        // The clock may have become slower, or the machine slept, since the timer was set.
        const leftMs = dueMs - clock.monotonicMs();
        if (leftMs > 1e-3) cancel = world.after(trueDelayMs(leftMs), timer, fire);
        else callback();
      }
      cancel = world.after(trueDelayMs(waitMs), timer, fire);
      return () => cancel();
    },
    nextTurn: (callback) => void world.after(0, turn, callback),
  };
}
