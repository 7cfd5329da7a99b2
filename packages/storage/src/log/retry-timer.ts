import { diskFullRetryMsMax, diskFullRetryMsMin } from '../limits.js';
import type { Timers } from '../ports.js';

/** Schedules the retries on a full disk or a blocked file, with exponential backoff. */
export class RetryTimer {
  readonly #timers: Pick<Timers, 'after'>;
  #delayMs = diskFullRetryMsMin;
  #cancel: (() => void) | undefined;

  constructor(timers: Pick<Timers, 'after'>) {
    this.#timers = timers;
  }

  start(again: () => void): void {
    this.#cancel?.();
    this.#cancel = this.#timers.after(this.#delayMs, again);
    this.#delayMs = Math.min(this.#delayMs * 2, diskFullRetryMsMax);
  }

  reset(): void {
    this.#delayMs = diskFullRetryMsMin;
  }

  cancel(): void {
    this.#cancel?.();
  }
}
