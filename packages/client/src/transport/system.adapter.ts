import { randomFillSync } from 'node:crypto';
import { performance } from 'node:perf_hooks';

import { SystemTimer, systemTimers as realTimers } from '@kv/arguments';

import type { Clock, Random, Timers } from '../ports.js';

/** The clock is captured on import, as the real timers are, so that fake timers of a test do not stop it. */
const monotonicMs = performance.now.bind(performance);

export function systemClock(): Required<Clock> {
  // `Date.now` is looked up on each call, so that an expiry follows the clock that the caller computed it with, even a fake one.
  return { monotonicMs, nowMs: () => Date.now() };
}

/**
 * Returns the real timers, whose time-outs do not overtake an answer that has arrived.
 *
 * @param options.keepAlive Whether a pending timer keeps the process alive.
 */
export function systemTimers({ keepAlive = true }: { readonly keepAlive?: boolean } = {}): Timers {
  return realTimers({ keepAlive, waitsForReads: true });
}

/** Returns timers that keep the process alive until `unref()` is called, which also applies to those already pending. */
export function backgroundTimers(): Timers & { unref(): void } {
  const waiting = new Set<SystemTimer>();
  let keepsAlive = true;
  return {
    ...systemTimers(),
    after(delayMs, callback) {
      const cancel = (): void => {
        timer.cancel();
        waiting.delete(timer);
      };
      const fire = (): void => {
        cancel();
        callback();
      };
      const timer = new SystemTimer(delayMs, fire, { keepAlive: keepsAlive, waitsForReads: true });
      if (keepsAlive) waiting.add(timer);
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

export function systemWarn(message: string): void {
  process.emitWarning(message, { code: 'KV_UNKNOWN_ZONE' });
}
