import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';

import { systemTimers } from '@kv/arguments';

import type { Ports } from './ports.js';

export const systemPorts: Ports = {
  clock: { monotonicMs: performance.now.bind(performance), nowMs: () => Date.now() },
  timers: systemTimers(),
  random: { uint32: () => randomInt(2 ** 32) },
};
