import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { inspect } from 'node:util';

import { sleep, systemTimers } from '@kv/arguments';
import { KvClient } from '@kv/client';

import type { ResolvedPorts } from './ports.js';

const timers = systemTimers();
const backgroundTimers = systemTimers({ keepAlive: false });

function writeWarning(message: string): void {
  process.stderr.write(`kv-redis: ${message}\n`);
}

export function systemPorts(endpoints: string | readonly string[], warn = writeWarning): ResolvedPorts {
  // Each user has a client of its own, and all of them would give the same warning.
  let hasWarned = false;
  const warnOnce = (message: string): void => {
    if (!hasWarned) warn(message);
    hasWarned = true;
  };
  return {
    connect: (options) =>
      new KvClient(
        endpoints,
        { ...options, keyEncoding: 'binary', valueEncoding: 'binary' },
        { warn: warnOnce },
      ),
    clock: { nowMs: () => Date.now(), monotonicMs: () => performance.now() },
    timers,
    nextTurn: (callback) => timers.nextTurn(callback),
    sleep: (ms) => sleep(backgroundTimers, ms),
    // Each script draws a number. Unlike `randomBytes`, `randomInt` draws from a buffer, but at most 48 bits at once.
    randomInteger: () => randomInt(2 ** 27) * 2 ** 26 + randomInt(2 ** 26) || 1,
    report: (error) => process.stderr.write(`kv-redis: ${inspect(error)}\n`),
    warn,
  };
}
