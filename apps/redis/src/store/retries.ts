/** The retries of commands that wait through an outage or overload. Only an attempt that has had no effect is repeated. */
import { type DelayTimers, sleep } from '@kv/arguments';
import { isKvError } from '@kv/client';

import { nameOf } from '../commands/step.js';
import type { Turn } from '../commands/turn.js';
import { retryPauseMs } from '../limits.js';
import type { Client, Clock } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { isPassing } from './failures.js';
import { isOverdue, timeoutMsOfAll, type Work } from './job.js';
import { WriteRights } from './write-rights.js';

/** Returns whether the client would get `TRYAGAIN` for this error. */
export function isTryAgain(error: unknown): boolean {
  return isKvError(error)
    ? isPassing(error)
    : error instanceof CommandError && error.message.startsWith('TRYAGAIN ');
}

/** Repeats the work for as long as it fails with `TRYAGAIN` and the command may wait. The work must be safe to repeat. */
export async function retrying<T>(
  timers: DelayTimers,
  turn: Turn,
  work: (turn: Turn) => Promise<T>,
): Promise<T> {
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
  timers: DelayTimers,
  isWanted: () => boolean,
  probe: () => Promise<unknown>,
): Promise<boolean> {
  while (await pause(timers, isWanted)) {
    const hasFailed = await probe().then(() => false, isTryAgain);
    if (!hasFailed) return isWanted();
  }
  return false;
}

/**
 * Sends an update that changes nothing, ahead of a write that would often end `UNKNOWN` in or just after an outage. A read would not do,
 * because restarted nodes can be far slower at updates. It resolves with false if a job has no time left afterwards.
 *
 * @throws KvError if the key cannot be reached
 */
export async function rehearse(
  jobs: readonly Pick<Work, 'turn' | 'uses'>[],
  client: Client,
  clock: Clock,
): Promise<boolean> {
  try {
    const name = nameOf(jobs[0]!.uses[0]!.key);
    await new WriteRights(client).confirm(name, timeoutMsOfAll(jobs, clock.monotonicMs()));
  } catch (error) {
    if (isTryAgain(error)) throw error;
  }
  return !jobs.some(({ turn }) => isOverdue(turn, clock.monotonicMs()));
}

async function pause(timers: DelayTimers, isWanted: () => boolean): Promise<boolean> {
  if (!isWanted()) return false;
  await sleep(timers, retryPauseMs);
  return isWanted();
}
