import type { DelayTimers } from '@kv/arguments';

export type Deferred = PromiseWithResolvers<void>;

/** Returns a promise that is settled from outside. It may be rejected although nobody waits for it. */
export function deferred(): Deferred {
  const resolvers: Deferred = Promise.withResolvers();
  resolvers.promise.catch(() => undefined);
  return resolvers;
}

/** Returns whether the work is done in time. It rejects if the work does so in time. */
export function isDoneWithin(timers: DelayTimers, ms: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(ms, () => resolve(false));
    work.then(() => resolve(true), reject).finally(cancel);
  });
}
