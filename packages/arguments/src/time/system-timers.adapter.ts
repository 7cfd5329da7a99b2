import nodeTimers from 'node:timers';

import type { Timers } from './timers.js';

// The real timers are captured on import. Fake timers that an application's test installs later would stop every operation,
// and the global timers of jsdom lack `unref`.
const { clearImmediate, clearTimeout, setImmediate, setTimeout } = nodeTimers;

/** Node fires a timer with a longer delay at once. */
const delayMsMax = 2 ** 31 - 1;

export interface SystemTimersOptions {
  /** If this is false, a pending timer does not keep the process alive. Default true. */
  readonly keepAlive?: boolean | undefined;
  /**
   * If this is true, a timer fires only after the sockets have been read. So after a long turn of the event loop, a time-out does not
   * overtake an answer that has arrived. Default false.
   */
  readonly waitsForReads?: boolean | undefined;
}

/** Returns the real timers. */
export function systemTimers(options: SystemTimersOptions = {}): Timers {
  return {
    after(delayMs, callback) {
      const timer = new SystemTimer(delayMs, callback, options);
      return () => timer.cancel();
    },
    nextTurn: (callback) => void setImmediate(callback),
  };
}

/** One real timer, which starts when it is made. */
export class SystemTimer {
  readonly #timeout: NodeJS.Timeout;
  #immediate: NodeJS.Immediate | undefined;

  constructor(delayMs: number, callback: () => void, options: SystemTimersOptions) {
    const { keepAlive = true, waitsForReads = false } = options;
    const fire = waitsForReads ? () => (this.#immediate = setImmediate(callback)) : callback;
    this.#timeout = setTimeout(fire, Math.min(delayMs, delayMsMax));
    if (!keepAlive) this.unref();
  }

  /** Lets the process end while this timer is pending. */
  unref(): void {
    this.#timeout.unref();
  }

  cancel(): void {
    clearTimeout(this.#timeout);
    clearImmediate(this.#immediate);
  }
}
