/** Holds promises that wait for a log position, or for any other number that only grows. */
export class DurabilityWaiters {
  #waiters: Waiter[] = [];
  /**
   * Waits for the records that the log has not taken yet. They will be taken together, so one
   * promise serves all.
   */
  #nextBatch: Waiter | undefined;
  #taken = 0;

  /** Works like `wait`, but all positions above the last `taken` share one promise. */
  join(position: number): Promise<void> {
    const nextBatch = this.#nextBatch;
    if (nextBatch !== undefined && position > this.#taken) {
      if (position > nextBatch.position) nextBatch.position = position;
      return nextBatch.promise!;
    }
    const promise = this.wait(position);
    if (position > this.#taken) this.#nextBatch = this.#waiters.at(-1);
    return promise;
  }

  /** Notes that the log has taken everything up to this position for writing. */
  taken(position: number): void {
    this.#taken = position;
    this.#nextBatch = undefined;
  }

  /** Ignoring the promise causes no unhandled rejection. */
  wait(position: number): Promise<void> {
    let waiter!: Waiter;
    const promise = new Promise<void>((resolve, reject) => {
      waiter = { position, resolve, reject, promise: undefined };
    });
    waiter.promise = promise;
    this.#waiters.push(waiter);
    return promise;
  }

  resolveUpTo(position: number): void {
    const waiters = this.#waiters;
    if (waiters.length === 0) return;
    this.#waiters = [];
    for (const waiter of waiters) {
      if (waiter.position <= position) waiter.resolve();
      else this.#waiters.push(waiter);
    }
  }

  get empty(): boolean {
    return this.#waiters.length === 0;
  }

  rejectAll(error: Error): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    this.#nextBatch = undefined;
    for (const { promise, reject } of waiters) {
      // Attach the handler only on failure, because it would cost a second promise for each
      // waiter that resolves.
      promise?.catch(() => undefined);
      reject(error);
    }
  }
}

interface Waiter {
  position: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  promise: Promise<void> | undefined;
}
