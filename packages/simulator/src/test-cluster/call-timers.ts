import type { Timers } from '@kv/node';

/**
 * Creates the timers for the deadlines of a node's calls. After `expire`, every deadline is due at once.
 *
 * The network delivers nothing to a process that has ended. Its calls would therefore wait for their
 * deadlines and keep the test run alive: a call that waits for notices has 12 seconds.
 */
export function callTimers(timers: Timers): Timers & { expire(): void } {
  const hurries = new Set<() => void>();
  let isExpired = false;
  return {
    after(delayMs, callback) {
      const fire = (): void => {
        hurries.delete(hurry);
        callback();
      };
      let cancel = timers.after(isExpired ? 0 : delayMs, fire);
      const hurry = (): void => {
        cancel();
        cancel = timers.after(0, fire);
      };
      hurries.add(hurry);
      return () => {
        hurries.delete(hurry);
        cancel();
      };
    },
    nextTurn: (callback) => timers.nextTurn(callback),
    expire() {
      isExpired = true;
      for (const hurry of hurries) hurry();
    },
  };
}
