import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { rebuildsMax } from '../limits.js';
import { soundDecisions } from '../quorum/decisions.js';
import type { Background } from '../repair/background.js';
import { createPacer } from '../repair/pacer.js';
import { Rebuilder } from './rebuilder.js';

/** Member 1, with these partitions suspect. */
function setUp(partitions: number[], owners: (partition: number) => number[]) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const dropPacer = createPacer({ bytesPerSecondMax: 1, atOnceMax: 1 }, { clock, timers });
  const sleep = (ms: number) => new Promise<void>((resolve) => timers.after(ms, resolve));
  const suspectPartitions = new Set(partitions);
  const dropped: number[] = [];
  const droppedAtClear: number[] = [];
  const engine = {
    suspectPartitions,
    liveBytes: 0,
    purging: { drop: (partition: number) => sleep(1).then(() => dropped.push(partition)) },
    clearSuspect: async ([...cleared]: number[]) => {
      droppedAtClear.push(dropped.length);
      await sleep(10);
      for (const partition of cleared) suspectPartitions.delete(partition);
    },
  };
  const background = {
    engine,
    timers,
    decisions: soundDecisions,
    replicationFactor: 1,
    logger: createRecordingLogger(),
    placement: { self: 1, owners },
  };
  const counters = { partitionsRebuilt: 0, recordsMerged: 0, bytesMerged: 0, pauses: 0 };
  new Rebuilder(
    { pauseMs: 100, counters, dropPacer, hasLostDisk: () => false },
    background as unknown as Background,
    {} as never,
  ).wake();
  return { timers, suspectPartitions, dropped, droppedAtClear, counters };
}

it('works on each partition once, also when it ends while the marks of others are taken away', async () => {
  const { timers, suspectPartitions, dropped, counters } = setUp([1, 2, 3, 4], (partition) => [partition]);
  await timers.advanceAsync(100);
  expect(dropped).toEqual([2, 3, 4]);
  expect([suspectPartitions.size, counters.partitionsRebuilt]).toEqual([0, 4]);
});

it('drops all partitions that it gave away before one checkpoint makes that durable', async () => {
  const partitions = Array.from({ length: rebuildsMax + 10 }, (_, partition) => partition);
  const { timers, suspectPartitions, droppedAtClear } = setUp(partitions, () => [2]);
  await timers.advanceAsync(1_000);
  expect([droppedAtClear[0], suspectPartitions.size]).toEqual([partitions.length, 0]);
});
