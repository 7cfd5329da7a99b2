import { backoffMs, type DelayTimers } from '@kv/arguments';

import { diskFullRetryMsMax, diskFullRetryMsMin } from '../limits.js';

/** Schedules the retries on a full disk or a blocked file, with exponential backoff. */
export class RetryTimer {
  readonly #timers: DelayTimers;
  #round = 0;
  #cancel: (() => void) | undefined;

  constructor(timers: DelayTimers) {
    this.#timers = timers;
  }

  start(again: () => void): void {
    this.#cancel?.();
    const delayMs = backoffMs(this.#round, { firstMs: diskFullRetryMsMin, maxMs: diskFullRetryMsMax });
    this.#cancel = this.#timers.after(delayMs, again);
    this.#round += 1;
  }

  reset(): void {
    this.#round = 0;
  }

  cancel(): void {
    this.#cancel?.();
  }
}
