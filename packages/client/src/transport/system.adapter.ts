import { randomFillSync } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';

import { timeoutMsMax } from '../limits.js';
import type { Clock, Random, Timers } from '../ports.js';

/** The real timers are captured here. Fake timers that an application's test installs later would stop every operation, and those of jsdom lack `unref`. */
const { setTimeout, clearTimeout, setImmediate, clearImmediate } = timers;
const monotonicMs = performance.now.bind(performance);

export function systemClock(): Required<Clock> {
  // `Date.now` is looked up on each call, so that an expiry follows the clock that the caller computed it with, even a fake one.
  return { monotonicMs, nowMs: () => Date.now() };
}

/** Fires only after the sockets have been read. After a long turn of the event loop, a time-out must not overtake an answer that has arrived. */
class Timer {
  readonly #timeout: NodeJS.Timeout;
  #immediate: NodeJS.Immediate | undefined;

  constructor(delayMs: number, callback: () => void) {
    // A delay above the maximum would fire at once. Capping it costs only a fraction of a millisecond.
    this.#timeout = setTimeout(
      () => (this.#immediate = setImmediate(callback)),
      Math.min(delayMs, timeoutMsMax),
    );
  }

  unref(): void {
    this.#timeout.unref();
  }

  cancel(): void {
    clearTimeout(this.#timeout);
    clearImmediate(this.#immediate);
  }
}

/** @param options.keepAlive Whether a pending timer keeps the process alive. */
export function systemTimers({ keepAlive = true }: { readonly keepAlive?: boolean } = {}): Timers {
  return {
    after(delayMs, callback) {
      const timer = new Timer(delayMs, callback);
      if (!keepAlive) timer.unref();
      return () => timer.cancel();
    },
    nextTurn: (callback) => void setImmediate(callback),
  };
}

/** Returns timers that keep the process alive until `unref()` is called, which also applies to those already pending. */
export function backgroundTimers(): Timers & { unref(): void } {
  const waiting = new Set<Timer>();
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
      const timer = new Timer(delayMs, fire);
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

export function systemWarn(message: string): void {
  process.emitWarning(message, { code: 'KV_UNKNOWN_ZONE' });
}
