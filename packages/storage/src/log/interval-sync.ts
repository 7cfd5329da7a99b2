import type { DelayTimers } from '@kv/arguments';

/** Schedules the sync of durability `interval`, one interval after the first unsynced write. */
export class IntervalSync {
  readonly #timers: DelayTimers;
  readonly #intervalMs: number;
  #cancel: (() => void) | undefined;

  constructor(timers: DelayTimers, intervalMs: number) {
    this.#timers = timers;
    this.#intervalMs = intervalMs;
  }

  written(sync: () => void): void {
    this.#cancel ??= this.#timers.after(this.#intervalMs, () => {
      this.#cancel = undefined;
      sync();
    });
  }

  cancel(): void {
    this.#cancel?.();
  }
}
