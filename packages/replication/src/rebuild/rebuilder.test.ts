import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import type { Background } from '../repair/background.js';
import { Rebuilder } from './rebuilder.js';

it('works on each partition once, also when it ends while the marks of others are taken away', async () => {
  const timers = createManualTimers(createManualClock());
  const sleep = (ms: number) => new Promise<void>((resolve) => timers.after(ms, resolve));
  const suspectPartitions = new Set([1, 2, 3, 4]);
  const dropped: number[] = [];
  const engine = {
    suspectPartitions,
    purging: { drop: (partition: number) => sleep(partition).then(() => dropped.push(partition)) },
    clearSuspect: async ([...partitions]: number[]) => {
      await sleep(10);
      for (const partition of partitions) suspectPartitions.delete(partition);
    },
  };
  const background = {
    engine,
    timers,
    logger: createRecordingLogger(),
    placement: { self: 1, owners: () => [2] },
  };
  const counters = { partitionsRebuilt: 0, recordsMerged: 0, bytesMerged: 0, pauses: 0 };
  new Rebuilder(
    { pauseMs: 100, counters, hasLostDisk: () => false },
    background as unknown as Background,
    {} as never,
  ).wake();
  await timers.advanceAsync(100);
  expect(dropped).toEqual([1, 2, 3, 4]);
  expect([suspectPartitions.size, counters.partitionsRebuilt]).toEqual([0, 4]);
});
