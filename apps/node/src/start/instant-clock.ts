import type { Clock } from '@kv/hlc';

/**
 * Returns a clock that reads the time once, and keeps it until the next microtask. A batch of a hundred writes asks for the
 * time ten times for each write, and would get the same answer anyway. Code that measures its own running time must not use
 * this clock.
 */
export function createInstantClock(clock: Clock): Clock {
  let now: { readonly monotonicMs: number; readonly nowMs: number } | undefined;
  const forget = (): void => {
    now = undefined;
  };
  const read = () => {
    if (now !== undefined) return now;
    void Promise.resolve().then(forget);
    return (now = { monotonicMs: clock.monotonicMs(), nowMs: clock.nowMs() });
  };
  return { nowMs: () => read().nowMs, monotonicMs: () => read().monotonicMs };
}
