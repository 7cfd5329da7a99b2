import { setTimeout as sleep } from 'node:timers/promises';

import { build, type Histogram } from 'hdr-histogram-js';

import { closedLoop, inParallel } from '../harness/index.js';
import type { Connection } from '../peers/system.js';
import { keysOf } from './keys.js';
import type { Load, LoadFigures } from './load.js';
import { createWorkload } from './workload.js';

const latencyUsMax = 60_000_000;
/** A measurement is extended by at most this much while fewer operations have ended than are in flight. */
const extensionMsMax = 10_000;
const preloadInFlight = 256;

/**
 * Measures one load in a closed loop, whose workers are shared among the connections. The load runs before and after the counted
 * time, so that neither a cold start nor a draining queue is part of the figures. The first failure ends the measurement.
 */
export async function runLoad(load: Load, connections: readonly Connection[]): Promise<LoadFigures> {
  const [keys, value] = [keysOf(load), 'v'.repeat(load.valueBytes)];
  const { nextIsGet, nextKeyIndex } = createWorkload(load);
  const latencies = build({ lowestDiscernibleValue: 1, highestTrackableValue: latencyUsMax });
  let isRunning = true;

  // This loop is written out, because a wrapper that times each operation would add a promise to it.
  const worker = async (index: number): Promise<void> => {
    const { get, put } = connections[index % connections.length]!;
    let startMs = performance.now();
    while (isRunning) {
      const isGet = nextIsGet();
      const key = keys[nextKeyIndex()]!;
      const answer = await (isGet ? get(key) : put(key, value));
      if (answer === undefined || answer === null) throw new Error(`the stored key ${key} was not found`);
      const endMs = performance.now();
      latencies.recordValue(Math.min(latencyUsMax, Math.max(1, Math.round((endMs - startMs) * 1_000))));
      startMs = endMs;
    }
  };
  const stop = (): void => void (isRunning = false);
  const [figures] = await Promise.all([
    count(load, latencies).finally(stop),
    inParallel(load.inFlight, worker).finally(stop),
  ]);
  return figures;
}

/** Stores every key of the load, so that each get finds a value. */
export async function preload(load: Load, { put }: Connection): Promise<void> {
  const [keys, value] = [keysOf(load), 'v'.repeat(load.valueBytes)];
  await closedLoop(
    (number) => put(keys[number]!, value),
    preloadInFlight,
    (started) => started < load.keys,
  );
}

async function count({ warmUpMs, durationMs, inFlight }: Load, latencies: Histogram): Promise<LoadFigures> {
  // These timers must not keep the process alive after the load has failed.
  await sleep(warmUpMs, undefined, { ref: false });
  latencies.reset();
  const startMs = performance.now();
  let elapsedMs: number;
  do {
    await sleep(durationMs, undefined, { ref: false });
    elapsedMs = performance.now() - startMs;
  } while (latencies.totalCount < inFlight && elapsedMs < durationMs + extensionMsMax);
  return {
    opsPerSecond: Math.round((latencies.totalCount * 1_000) / elapsedMs),
    p50Us: latencies.getValueAtPercentile(50),
    p99Us: latencies.getValueAtPercentile(99),
  };
}
