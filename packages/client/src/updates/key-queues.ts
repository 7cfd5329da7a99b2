import type { WaitBounds, Waits } from './waits.js';

/** Lets the calls of one client take turns on each key, in order of arrival. An idle key takes no memory. */
export class KeyQueues {
  readonly #waits: Waits;
  /** For each key whose turn is taken, the calls that wait for it. */
  readonly #queues = new Map<string, Set<() => void>>();

  constructor(waits: Waits) {
    this.#waits = waits;
  }

  /** Resolves when it is the caller's turn, which the caller has to end with `leave`. */
  async enter(name: string, bounds: WaitBounds): Promise<void> {
    this.#waits.checkNewCall(bounds.signal);
    const queue = this.#queues.get(name);
    if (queue === undefined) {
      this.#queues.set(name, new Set());
      return;
    }
    await this.#waits.until<undefined>((done) => {
      const wake = (): void => done(undefined);
      queue.add(wake);
      return () => queue.delete(wake);
    }, bounds);
  }

  leave(name: string): void {
    const queue = this.#queues.get(name)!;
    const [next] = queue;
    if (next === undefined) this.#queues.delete(name);
    else {
      queue.delete(next);
      next();
    }
  }

  has(name: string): boolean {
    return this.#queues.has(name);
  }
}
