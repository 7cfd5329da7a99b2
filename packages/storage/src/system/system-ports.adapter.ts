import { performance } from 'node:perf_hooks';
import timers from 'node:timers';
import promises from 'node:timers/promises';

import type { Clock, Timers } from '../ports.js';

// The timers are captured on import, so that tests that fake them later (jest, sinon, node:test) cannot stall
// disk I/O. Date.now is looked up at each use, so a test that moves the date sees entries expire.
const { clearTimeout, setImmediate, setTimeout } = timers;
const monotonicMs = performance.now.bind(performance);
export const pause = promises.setTimeout;

export function systemClock(): Clock {
  return { nowMs: () => Date.now(), monotonicMs };
}

export interface SystemTimersOptions {
  /** If this is false, a pending timer does not keep the process alive. Default true. */
  readonly keepAlive?: boolean | undefined;
}

export function systemTimers({ keepAlive = true }: SystemTimersOptions = {}): Timers {
  return {
    after(delayMs, callback) {
      const timer = setTimeout(callback, delayMs);
      if (!keepAlive) timer.unref();
      return () => {
        clearTimeout(timer);
      };
    },
    nextTurn(callback) {
      setImmediate(callback);
    },
  };
}
