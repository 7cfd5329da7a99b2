import { yieldBytesPerSecondMin, yieldFactor, yieldMsMax } from '../limits.js';
import type { Clock, Timers } from '../ports.js';
import type { Traffic } from '../replica/local-ports.js';

/** Limits the bytes a second and the concurrency of background work, so that clients do not notice it. */
export interface Pacer {
  /** Runs the work when its turn comes. Later work is delayed by the time that these bytes take at the allowed rate. */
  run<Result>(work: () => Promise<{ readonly bytes: number; readonly result: Result }>): Promise<Result>;
}

export interface PacerOptions {
  readonly bytesPerSecondMax: number;
  /** The most pieces of work in flight. */
  readonly atOnceMax: number;
  /** Work that is not urgent rests after each piece while clients use this replica. */
  readonly yieldsTo?: Readonly<Traffic> | undefined;
  /** An outer pacer in which the work takes its turn too, so that both together keep the outer rate. */
  readonly within?: Pacer | undefined;
}

export function createPacer(options: PacerOptions, ports: { clock: Clock; timers: Timers }): Pacer {
  const { clock, timers } = ports;
  const waiting: (() => void)[] = [];
  let running = 0;
  let freeAtMs = -Infinity;
  let cancelTimer: (() => void) | undefined;
  let batches = options.yieldsTo?.batches;

  /** A piece takes longer where either end is busy, so the rest grows with the load. */
  function restAfter({ workedMs, bytes }: { readonly workedMs: number; readonly bytes: number }): number {
    if (batches === options.yieldsTo?.batches) return 0;
    batches = options.yieldsTo?.batches;
    return Math.min(yieldMsMax, workedMs * yieldFactor, (bytes * 1_000) / yieldBytesPerSecondMin);
  }

  function next(): void {
    if (cancelTimer !== undefined || running >= options.atOnceMax) return;
    const start = waiting.shift();
    if (start === undefined) return;
    const delayMs = freeAtMs - clock.monotonicMs();
    if (delayMs <= 0) {
      running += 1;
      start();
      next();
      return;
    }
    waiting.unshift(start);
    cancelTimer = timers.after(delayMs, () => {
      cancelTimer = undefined;
      next();
    });
  }

  async function measured<Done extends { readonly bytes: number }>(work: () => Promise<Done>): Promise<Done> {
    const beganAtMs = clock.monotonicMs();
    const done = await work();
    const nowMs = clock.monotonicMs();
    const bytesMs = (done.bytes * 1_000) / options.bytesPerSecondMax;
    const restMs = restAfter({ workedMs: nowMs - beganAtMs, bytes: done.bytes });
    freeAtMs = Math.max(freeAtMs, nowMs) + Math.max(bytesMs, restMs);
    return done;
  }

  return {
    run: async (work) => {
      await new Promise<void>((resolve) => {
        waiting.push(resolve);
        next();
      });
      try {
        if (options.within === undefined) return (await measured(work)).result;
        return await options.within.run(() => measured(work));
      } finally {
        running -= 1;
        next();
      }
    },
  };
}
