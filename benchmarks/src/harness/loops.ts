import { setTimeout as sleep } from 'node:timers/promises';

import type { KvClient } from '@kv/client';

import { quantile } from './statistics.js';

/** An operation gets its sequence number, which starts at 0. */
type Operation = (number: number) => Promise<unknown>;

const steadyTickMs = 5;
const pollMs = 100;
const waitMsMax = 300_000;

/** Returns the operations a second of a closed loop. */
export async function rateOf(
  operation: Operation,
  { inFlight, forMs }: { readonly inFlight: number; readonly forMs: number },
): Promise<number> {
  const startMs = performance.now();
  const count = await closedLoop(operation, inFlight, () => performance.now() - startMs < forMs);
  return (count * 1_000) / (performance.now() - startMs);
}

/** Each worker starts its next operation when its last one was answered. Returns the number of operations. */
export async function closedLoop(
  operation: Operation,
  inFlight: number,
  goesOn: (started: number) => boolean,
): Promise<number> {
  let started = 0;
  await inParallel(inFlight, async () => {
    while (goesOn(started)) await operation(started++);
  });
  return started;
}

export async function inParallel(count: number, worker: (index: number) => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, index) => worker(index)));
}

export interface SteadyLoad {
  /** Returns the latencies and the failures of the operations that have ended since the last call. */
  take(): { readonly p99Ms: number; readonly times: number[]; readonly failures: unknown[] };
  stop(): void;
}

/** Runs an open loop: operations start on time, however long the earlier ones take. */
export function steadyLoad(operation: Operation, perSecond: number): SteadyLoad {
  const startMs = performance.now();
  let started = 0;
  let times: number[] = [];
  let failures: unknown[] = [];
  const timer = setInterval(() => {
    const nowMs = performance.now();
    while (started < ((nowMs - startMs) * perSecond) / 1_000) {
      operation(started++).then(
        () => times.push(performance.now() - nowMs),
        (error: unknown) => failures.push(error),
      );
    }
  }, steadyTickMs);
  return {
    take() {
      const taken = { p99Ms: quantile(times, 0.99), times, failures };
      [times, failures] = [[], []];
      return taken;
    },
    stop: () => clearInterval(timer),
  };
}

/** Stores `count` entries, and throws if one of them failed. */
export async function fill(
  client: KvClient,
  count: number,
  entryOf: (number: number) => readonly [string, string],
): Promise<void> {
  function* entries(): Generator<readonly [string, string]> {
    for (let number = 0; number < count; number += 1) yield entryOf(number);
  }
  await client.putMany(entries(), { previous: false, timeoutMs: 60_000 });
}

/** Polls until the condition holds. */
export async function until(condition: () => Promise<boolean> | boolean): Promise<void> {
  const endMs = performance.now() + waitMsMax;
  while (!(await condition())) {
    if (performance.now() > endMs) throw new Error(`waited ${waitMsMax / 1_000} s for ${String(condition)}`);
    await sleep(pollMs);
  }
}
