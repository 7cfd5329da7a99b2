import { randomFillSync } from 'node:crypto';
import { performance } from 'node:perf_hooks';

import { timeoutMsMax } from '../limits.js';
import type { Clock, Random, Timers } from '../ports.js';

/** As they are now: a test that installs fake ones later means its own timers, and would stop every operation. */
const { setTimeout, clearTimeout, setImmediate } = globalThis;
const monotonicMs = performance.now.bind(performance);

export function systemClock(): Required<Clock> {
  // Looked up each time: a value expires by the time that its caller computed with.
  return { monotonicMs, nowMs: () => Date.now() };
}

/** @param options.keepAlive whether a timer that waits keeps the process alive */
export function systemTimers({ keepAlive = true }: { readonly keepAlive?: boolean } = {}): Timers {
  return {
    after(delayMs, callback) {
      // A longer one would fire at once; the difference is a fraction of a millisecond.
      const timer = setTimeout(callback, Math.min(delayMs, timeoutMsMax));
      if (!keepAlive) timer.unref();
      return () => clearTimeout(timer);
    },
    nextTurn: (callback) => void setImmediate(callback),
  };
}

/** Timers that keep the process alive until `unref()`, which also frees those that are waiting. */
export function backgroundTimers(): Timers & { unref(): void } {
  const waiting = new Set<NodeJS.Timeout>();
  let keepsAlive = true;
  return {
    ...systemTimers(),
    after(delayMs, callback) {
      const cancel = (): void => {
        clearTimeout(timer);
        waiting.delete(timer);
      };
      const fire = (): void => {
        cancel();
        callback();
      };
      const timer = setTimeout(fire, Math.min(delayMs, timeoutMsMax));
      if (keepsAlive) waiting.add(timer);
      else timer.unref();
      return cancel;
    },
    unref() {
      keepsAlive = false;
      for (const timer of waiting) timer.unref();
    },
  };
}

export function systemRandom(): Random {
  const word = new Uint32Array(1);
  return {
    uint32: () => randomFillSync(word)[0]!,
    float: () => Math.random(),
  };
}
