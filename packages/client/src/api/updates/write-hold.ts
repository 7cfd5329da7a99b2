import type { WriteHold } from '@kv/arguments';

import { lineTimeShareMax } from '../../limits/load.js';
import type { AttemptPorts } from '../../operations/lifecycle/attempt-ports.js';

/**
 * Holds back the client's own writes of these keys for one attempt of `update` or `transaction` (protocol rule *Held writes*).
 * Returns `undefined` if none of the keys has a write in flight.
 *
 * @param timeoutMs The held writes wait for a share of this time at most, once the attempt has begun.
 */
export function holdWrites(
  keys: readonly Buffer[],
  timeoutMs: number,
  { keyOrder, clock, timers }: AttemptPorts,
): WriteHold | undefined {
  const lines = keys.flatMap((key) => keyOrder.hold(key) ?? []);
  if (lines.length === 0) return undefined;
  const expiry: PromiseWithResolvers<void> = Promise.withResolvers();
  const release = (): void => {
    cancelTimer();
    for (const line of lines.splice(0)) line.release(clock.monotonicMs());
  };
  const startTimer = (): (() => void) =>
    timers.after(lineTimeShareMax * timeoutMs, () => {
      hold.hasExpired = true;
      release();
      expiry.resolve();
    });
  let cancelTimer = startTimer();
  const drained = Promise.all(lines.map((line) => line.drained)).then(() => {
    cancelTimer();
    if (lines.length > 0) cancelTimer = startTimer();
  });
  const hold = { ready: Promise.race([drained, expiry.promise]), hasExpired: false, release };
  return hold;
}
