import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import nodeTimers from 'node:timers';

import type { Ports } from './ports.js';

// The real timers are captured here, as in the client, so that fake timers of a test do not stop a worker.
const { setTimeout, clearTimeout, setImmediate } = nodeTimers;
const timerMsMax = 2 ** 31 - 1;

export const systemPorts: Ports = {
  clock: { monotonicMs: performance.now.bind(performance), nowMs: () => Date.now() },
  timers: {
    after(delayMs, callback) {
      const timer = setTimeout(callback, Math.min(delayMs, timerMsMax));
      return () => clearTimeout(timer);
    },
    nextTurn: (callback) => void setImmediate(callback),
  },
  random: { uint32: () => randomInt(2 ** 32) },
};
