import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { diskProbeIntervalMs, slowDiskToleratedMs } from '../../limits.js';
import { SyncMeter } from '../../monitoring/sync-meter.js';
import { DiskProbe, type DiskProbePorts } from './disk-probe.js';

/** Probes a disk whose syncs take `syncMs()`. No timer and no operation ends sooner than a turn of the event loop. */
function start({ syncMs, turnMs = 0 }: { syncMs: () => number; turnMs?: number }) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const after = (delayMs: number, callback: () => void) => timers.after(Math.max(delayMs, turnMs), callback);
  const taking = (ms: number) => new Promise<void>((resolve) => after(ms, resolve));
  const file = { write: () => taking(0), sync: () => taking(syncMs()) };
  const syncs = new SyncMeter(clock);
  const seen = { syncMsMax: 0, wasSlow: false };
  const disk: DiskProbe = new DiskProbe('data', {
    ...{ clock, syncs, timers: { after } },
    fileSystem: { create: () => taking(0).then(() => file) },
    onChange: () => {
      seen.syncMsMax = Math.max(seen.syncMsMax, disk.syncMs);
      seen.wasSlow ||= disk.isSlow;
    },
  } as unknown as DiskProbePorts);
  return { disk, timers, syncs, seen, taking };
}

it('reports a disk that hangs, until it answers', async () => {
  const { disk, timers } = start({ syncMs: () => 2 * slowDiskToleratedMs });
  await timers.advanceAsync(diskProbeIntervalMs + slowDiskToleratedMs - 1);
  expect(disk.hangs).toBe(false);
  await timers.advanceAsync(1);
  expect(disk).toMatchObject({ hangs: true, isSlow: true, slowForMs: slowDiskToleratedMs });
  await timers.advanceAsync(slowDiskToleratedMs + 1);
  expect(disk.hangs).toBe(false);
});

it('tests again at once after a slow sync, and reports a slow disk until a test is fast', async () => {
  let syncMs = 150;
  const { disk, timers } = start({ syncMs: () => syncMs });
  await timers.advanceAsync(diskProbeIntervalMs + 3 * syncMs + 10);
  expect(disk).toMatchObject({ hangs: false, isSlow: true, syncMs: 150, slowForMs: 450 });
  syncMs = 2;
  await timers.advanceAsync(diskProbeIntervalMs);
  expect(disk).toMatchObject({ isSlow: false, syncMs: 2, slowForMs: 0 });
});

it('does not call a disk slow because of single slow syncs', async () => {
  let count = 0;
  const { timers, seen } = start({ syncMs: () => ((count += 1) % 2 === 0 ? 250 : 1) });
  await timers.advanceAsync(10_000);
  expect(seen).toEqual({ syncMsMax: 250, wasSlow: false });
});

it('notices a sync of the log that hangs, although its own file answers', async () => {
  const { disk, timers, syncs, taking } = start({ syncMs: () => 1 });
  syncs.time(taking(60_000));
  await timers.advanceAsync(diskProbeIntervalMs + slowDiskToleratedMs);
  expect(disk.hangs).toBe(true);
});

it('does not blame a fast disk for a slow event loop', async () => {
  const { timers, seen } = start({ syncMs: () => 1, turnMs: slowDiskToleratedMs / 2 });
  await timers.advanceAsync(10 * slowDiskToleratedMs);
  expect(seen.wasSlow).toBe(false);
  expect(seen.syncMsMax).toBeLessThan(50);
});
