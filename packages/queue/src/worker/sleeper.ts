import type { Ports } from '../ports.js';

/** Pauses that can be cut short. Once it is stopped, no timer is left that would keep the process alive. */
export class Sleeper {
  readonly #timers: Ports['timers'];
  readonly #wakes = new Set<() => void>();
  #isStopped = false;

  constructor({ timers }: Ports) {
    this.#timers = timers;
  }

  /** Resolves after the delay, or at `wake` or `stop`. */
  sleep(delayMs: number): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel?.();
        this.#wakes.delete(wake);
        resolve();
      };
      const cancel = delayMs === Infinity ? undefined : this.#timers.after(Math.ceil(delayMs), wake);
      this.#wakes.add(wake);
    });
  }

  wake(): void {
    for (const wake of this.#wakes) wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  isStopped(): boolean {
    return this.#isStopped;
  }
}
