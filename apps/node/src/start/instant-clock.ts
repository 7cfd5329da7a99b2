import type { Clock } from '@kv/hlc';

/**
 * Time stands still while one piece of code runs: it is read once, and again after that. A batch of a hundred writes reads it ten times
 * for each, which would all say the same. Not for those who measure their own slices.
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
