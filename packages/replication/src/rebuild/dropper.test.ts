import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { rebuildsMax } from '../limits.js';
import { soundDecisions } from '../quorum/decisions.js';
import type { Background } from '../repair/background.js';
import { createPacer } from '../repair/pacer.js';
import { Dropper } from './dropper.js';
import { Rebuilder } from './rebuilder.js';

/** Sets up member 1 with `count` suspect partitions. It owns the last one alone, and none of the others. */
function setUp(count: number, { failingClears = 0 } = {}) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const pacer = createPacer({ bytesPerSecondMax: 1, atOnceMax: 1 }, { clock, timers });
  const sleep = (ms: number) => new Promise<void>((resolve) => timers.after(ms, resolve));
  const suspectPartitions = new Set(Array.from({ length: count }, (_, partition) => partition));
  const dropped: number[] = [];
  const clears: { cleared: number; dropped: number }[] = [];
  const engine = {
    suspectPartitions,
    damagedPartitions: new Set(),
    liveBytes: 0,
    purging: { drop: (partition: number) => sleep(1).then(() => dropped.push(partition)) },
    clearSuspect: async ([...cleared]: number[]) => {
      clears.push({ cleared: cleared.length, dropped: dropped.length });
      await sleep(10);
      if (clears.length <= failingClears) throw new Error('the disk is full');
      for (const partition of cleared) suspectPartitions.delete(partition);
    },
  };
  const background = {
    ...{
      engine,
      clock,
      timers,
      decisions: soundDecisions,
      replicationFactor: 1,
      logger: createRecordingLogger(),
    },
    placement: { self: 1, owners: (partition: number) => [partition === count - 1 ? 1 : 2] },
  } as unknown as Background;
  const counters = {
    partitionsRebuilt: 0,
    partitionsInDoubt: 0,
    recordsMerged: 0,
    bytesMerged: 0,
    pauses: 0,
  };
  const rebuilding = {
    pauseMs: 100,
    counters,
    refused: new Set<number>(),
    hasLostDisk: () => false,
    isIntact: () => false,
  };
  new Dropper({ pauseMs: 100, pacer }, background).wake();
  new Rebuilder(rebuilding, background, {} as never).wake();
  return { timers, suspectPartitions, dropped, clears, counters };
}

it('drops each partition that was given away once, and rebuilds the one that is owned', async () => {
  const { timers, suspectPartitions, dropped, counters } = setUp(4);
  await timers.advanceAsync(100);
  expect(dropped).toEqual([0, 1, 2]);
  expect([suspectPartitions.size, counters.partitionsRebuilt]).toEqual([0, 1]);
});

it('lets no rebuild wait for drops, and makes all drops durable by one checkpoint', async () => {
  const foreign = rebuildsMax + 10;
  const { timers, suspectPartitions, clears } = setUp(foreign + 1);
  await timers.advanceAsync(1_000);
  expect(clears).toEqual([
    { cleared: 1, dropped: 0 },
    { cleared: foreign, dropped: foreign },
  ]);
  expect(suspectPartitions.size).toBe(0);
});

it('tries again when the disk did not take a drop', async () => {
  const { timers, suspectPartitions } = setUp(4, { failingClears: 2 });
  await timers.advanceAsync(50);
  expect(suspectPartitions.size).toBe(4);
  await timers.advanceAsync(200);
  expect(suspectPartitions.size).toBe(0);
});
