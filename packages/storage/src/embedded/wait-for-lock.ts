import { backoffMs, sleep } from '@kv/arguments';
import { factsOf, isKvError, KvError } from '@kv/errors';

import { lockPauseMsMax } from '../limits.js';
import type { Clock, Timers } from '../ports.js';

/** Calls `open` again while another store has the directory. The timers must keep the process alive. */
export async function waitingForLock<Opened>(
  open: () => Promise<Opened>,
  lockTimeoutMs: number,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): Promise<Opened> {
  const endsAtMs = clock.monotonicMs() + lockTimeoutMs;
  for (let round = 0; ; round += 1) {
    try {
      return await open();
    } catch (error) {
      if (!isKvError(error) || error.reason !== 'directory-locked') throw error;
      const leftMs = endsAtMs - clock.monotonicMs();
      if (leftMs <= 0) {
        const advice = `To read beside it, open with readOnly: true. To wait for it, raise lockTimeoutMs, which is ${lockTimeoutMs}`;
        throw new KvError(error.code, `${error.message}. ${advice}`, factsOf(error));
      }
      const pauseMs = backoffMs(round, { firstMs: 1, maxMs: lockPauseMsMax });
      await sleep(timers, Math.min(pauseMs, leftMs));
    }
  }
}
