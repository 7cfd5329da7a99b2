import { yieldBytesPerSecondMin, yieldFactor, yieldMsMax } from '../limits.js';
import type { Clock, Timers } from '../ports.js';

/** Limits the bytes a second and the concurrency of background work, so that clients do not notice it. */
export interface Pacer {
  /**
   * Runs the work when its turn comes. Later work is delayed by the time that these bytes take at the allowed rate. Work on a lower
   * partition goes first, so that partitions are finished one after the other, and not all at the end.
   */
  run<Result>(
    work: () => Promise<{ readonly bytes: number; readonly result: Result }>,
    partition?: number,
  ): Promise<Result>;
}

export interface PacerOptions {
  readonly bytesPerSecondMax: number;
  /** The most pieces of work in flight. */
  readonly atOnceMax: number;
  /** Work that is not urgent rests after each piece while this returns true. */
  readonly isUnderLoad?: (() => boolean) | undefined;
  /** An outer pacer in which the work takes its turn too, so that both together keep the outer rate. */
  readonly within?: Pacer | undefined;
}

export function createPacer(options: PacerOptions, ports: { clock: Clock; timers: Timers }): Pacer {
  const { clock, timers } = ports;
  const waiting: { readonly partition: number; readonly start: () => void }[] = [];
  let running = 0;
  let freeAtMs = -Infinity;
  let cancelTimer: (() => void) | undefined;

  /** A piece takes longer where either end is busy, so the rest grows with the load. */
  function restAfter({ workedMs, bytes }: { readonly workedMs: number; readonly bytes: number }): number {
    if (options.isUnderLoad?.() !== true) return 0;
    return Math.min(yieldMsMax, workedMs * yieldFactor, (bytes * 1_000) / yieldBytesPerSecondMin);
  }

  function next(): void {
    if (cancelTimer !== undefined || running >= options.atOnceMax || waiting.length === 0) return;
    const delayMs = freeAtMs - clock.monotonicMs();
    if (delayMs <= 0) {
      running += 1;
      waiting.shift()!.start();
      next();
      return;
    }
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
    freeAtMs = Math.max(freeAtMs, restMs > 0 ? nowMs : beganAtMs) + Math.max(bytesMs, restMs);
    return done;
  }

  return {
    run: async (work, partition = 0) => {
      await new Promise<void>((start) => {
        const place = waiting.findLastIndex((other) => other.partition <= partition) + 1;
        waiting.splice(place, 0, { partition, start });
        next();
      });
      try {
        if (options.within === undefined) return (await measured(work)).result;
        return await options.within.run(() => measured(work), partition);
      } finally {
        running -= 1;
        next();
      }
    },
  };
}
