import type { Timers } from '@kv/node';

/**
 * The deadlines of a node's calls. The network tells a process that has ended nothing, so its calls would wait for their deadlines, and
 * keep a test run alive: a call that waits for notices has 12 seconds. So from `expire` on every deadline is due at once.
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
