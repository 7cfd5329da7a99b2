import { randomFillSync } from 'node:crypto';
import { performance } from 'node:perf_hooks';

import { timeoutMsMax } from '../limits.js';
import type { Clock, Random, Timers } from '../ports.js';

/** The real timers are captured here. Fake timers that an application's test installs later would stop every operation. */
const { setTimeout, clearTimeout, setImmediate } = globalThis;
const monotonicMs = performance.now.bind(performance);

export function systemClock(): Required<Clock> {
  // `Date.now` is looked up on each call, so that an expiry follows the clock that the caller computed it with, even a fake one.
  return { monotonicMs, nowMs: () => Date.now() };
}

/** @param options.keepAlive Whether a pending timer keeps the process alive. */
export function systemTimers({ keepAlive = true }: { readonly keepAlive?: boolean } = {}): Timers {
  return {
    after(delayMs, callback) {
      // A delay above the maximum would fire at once. Capping it costs only a fraction of a millisecond.
      const timer = setTimeout(callback, Math.min(delayMs, timeoutMsMax));
      if (!keepAlive) timer.unref();
      return () => clearTimeout(timer);
    },
    nextTurn: (callback) => void setImmediate(callback),
  };
}

/** Returns timers that keep the process alive until `unref()` is called, which also applies to those already pending. */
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
