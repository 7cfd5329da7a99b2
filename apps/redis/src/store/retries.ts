/** The retries of commands that wait through an outage or overload. Only an attempt that has had no effect is repeated. */
import { isKvError } from '@kv/client';

import type { Turn } from '../commands/turn.js';
import { retryPauseMs } from '../limits.js';
import type { Timers } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { isPassing } from './failures.js';

/** Returns whether the client would get `TRYAGAIN` for this error. */
export function isTryAgain(error: unknown): boolean {
  return isKvError(error)
    ? isPassing(error)
    : error instanceof CommandError && error.message.startsWith('TRYAGAIN ');
}

/** Repeats the work for as long as it fails with `TRYAGAIN` and the command may wait. The work must be safe to repeat. */
export async function retrying<T>(timers: Timers, turn: Turn, work: (turn: Turn) => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await work(turn);
    } catch (error) {
      if (!isTryAgain(error) || !(await pause(timers, () => turn.mayWait))) throw error;
    }
  }
}

/**
 * Precedes the next attempt of a write. It resolves with true once the cluster has answered the probe, and with false once the write is
 * no longer wanted. A write that stood in for the probe would often end `UNKNOWN`, and could take effect after its client has left.
 */
export async function recovers(
  timers: Timers,
  isWanted: () => boolean,
  probe: () => Promise<unknown>,
): Promise<boolean> {
  while (await pause(timers, isWanted)) {
    const hasFailed = await probe().then(() => false, isTryAgain);
    if (!hasFailed) return isWanted();
  }
  return false;
}

async function pause(timers: Timers, isWanted: () => boolean): Promise<boolean> {
  if (!isWanted()) return false;
  await new Promise<void>((resolve) => timers.after(retryPauseMs, resolve));
  return isWanted();
}
