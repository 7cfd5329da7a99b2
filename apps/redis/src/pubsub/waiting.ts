import type { Timers } from '../ports.js';

export interface Deferred {
  readonly promise: Promise<void>;
  resolve(outcome?: Promise<void>): void;
  reject(error: unknown): void;
}

/** Returns a promise that is settled from outside. It may be rejected although nobody waits for it. */
export function deferred(): Deferred {
  let settle!: Omit<Deferred, 'promise'>;
  const promise = new Promise<void>((resolve, reject) => (settle = { resolve, reject }));
  promise.catch(() => undefined);
  return { promise, ...settle };
}

/** Returns whether the work is done in time. It rejects if the work does so in time. */
export function isDoneWithin(timers: Timers, ms: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(ms, () => resolve(false));
    work.then(() => resolve(true), reject).finally(cancel);
  });
}
