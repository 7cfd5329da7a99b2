import { PerformanceObserver } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { openCoreWait } from './core-wait.js';

interface Collection {
  readonly beganMs: number;
  readonly tookMs: number;
}

interface Turn extends Collection {
  readonly waitedMs: number;
}

/** Shorter turns are not kept, and count as 0. */
const longTurnMs = 2;

/**
 * Calls `work` once in each turn of the event loop until `until` has settled. Returns the longest turn in milliseconds, without the
 * time of garbage collection and of waiting for a core. `work` counts too, so it must be short.
 */
export async function longestTurnMs(
  until: Promise<unknown>,
  work: () => void = () => undefined,
): Promise<number> {
  const collections: Collection[] = [];
  const observer = new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries()) {
      collections.push({ beganMs: startTime, tookMs: duration });
    }
  });
  observer.observe({ entryTypes: ['gc'] });
  const state = { isDone: false };
  const finished = (): void => {
    state.isDone = true;
  };
  until.then(finished, finished);
  const long: Turn[] = [];
  const coreWait = openCoreWait();
  let waitedBeforeMs = coreWait.read();
  let beganMs = performance.now();
  while (!state.isDone) {
    work();
    await nextTurn();
    const endedMs = performance.now();
    const tookMs = endedMs - beganMs;
    const waitedMs = coreWait.read() - waitedBeforeMs;
    if (tookMs > longTurnMs) long.push({ beganMs, tookMs, waitedMs });
    waitedBeforeMs += waitedMs;
    beganMs = endedMs;
  }
  coreWait.close();
  // The observer hears of a collection in a later turn.
  await nextTurn();
  await nextTurn();
  observer.disconnect();
  await until;
  return long.reduce((most, turn) => Math.max(most, ownWorkOf(turn, collections)), 0);
}

/** A collection may itself have waited for a core, so only the longer of the two times is subtracted. */
function ownWorkOf({ beganMs, tookMs, waitedMs }: Turn, collections: readonly Collection[]): number {
  const collectedMs = collections
    .filter((each) => each.beganMs >= beganMs && each.beganMs < beganMs + tookMs)
    .reduce((sum, each) => sum + each.tookMs, 0);
  return tookMs - Math.max(collectedMs, waitedMs);
}
