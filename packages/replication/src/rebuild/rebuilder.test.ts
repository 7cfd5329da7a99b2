import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { rebuildsMax } from '../limits.js';
import { soundDecisions } from '../quorum/decisions.js';
import type { Background } from '../repair/background.js';
import { Rebuilder } from './rebuilder.js';

const clearMs = 10;

/** Starts the rebuild of a member that has lost all its partitions. It owns them alone, so each merge ends at once. */
function setUp(partitions: number, { failingClears = 0 } = {}) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const suspectPartitions = new Set<number>();
  const disk = { losses: 0, clears: 0 };
  const clearSuspect = async (cleared: readonly number[]): Promise<void> => {
    const { losses } = disk;
    disk.clears += 1;
    await new Promise<void>((resolve) => timers.after(clearMs, resolve));
    if (disk.clears <= failingClears) throw new Error('the disk is full');
    // As in the real engine, the marks that were set after this call stay.
    if (losses === disk.losses) for (const partition of cleared) suspectPartitions.delete(partition);
  };
  const markAll = (): void => {
    disk.losses += 1;
    for (let partition = 0; partition < partitions; partition += 1) suspectPartitions.add(partition);
  };
  const background = {
    ...{ clock, timers, decisions: soundDecisions, replicationFactor: 1, logger: createRecordingLogger() },
    engine: { suspectPartitions, damagedPartitions: new Set(), clearSuspect },
    placement: { self: 1, owners: () => [1] },
  } as unknown as Background;
  const counters = {
    partitionsRebuilt: 0,
    partitionsInDoubt: 0,
    recordsMerged: 0,
    bytesMerged: 0,
    pauses: 0,
  };
  const options = {
    pauseMs: 100,
    counters,
    refused: new Set<number>(),
    hasLostDisk: () => false,
    isIntact: () => false,
  };
  const rebuilder = new Rebuilder(options, background, {} as never);
  markAll();
  rebuilder.wake();
  return { timers, suspectPartitions, disk, rebuilder, markAll };
}

it('rebuilds every partition after a second loss that comes while marks are cleared, and then rests', async () => {
  const { timers, suspectPartitions, disk, rebuilder, markAll } = setUp(4 * rebuildsMax);
  await timers.advanceAsync(clearMs / 2);
  markAll();
  rebuilder.restart();
  await timers.advanceAsync(5_000);
  expect(suspectPartitions.size).toBe(0);
  const { clears } = disk;
  await timers.advanceAsync(1_000);
  expect(disk.clears).toBe(clears);
});

it('rebuilds every partition after a second loss that comes while a clearing of marks fails', async () => {
  const { timers, suspectPartitions, rebuilder, markAll } = setUp(4, { failingClears: 1 });
  await timers.advanceAsync(clearMs / 2);
  markAll();
  rebuilder.restart();
  await timers.advanceAsync(5_000);
  expect(suspectPartitions.size).toBe(0);
});
