import { performance } from 'node:perf_hooks';
import promises from 'node:timers/promises';

import type { Clock } from '../ports.js';

export { systemTimers, type SystemTimersOptions } from '@kv/arguments';

// These functions are captured on import, so that tests that fake them later (jest, sinon, node:test) cannot stall
// disk I/O. Date.now is looked up at each use, so a test that moves the date sees entries expire.
const monotonicMs = performance.now.bind(performance);
export const pause = promises.setTimeout;

export function systemClock(): Clock {
  return { nowMs: () => Date.now(), monotonicMs };
}
