import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { diskHangsMs } from '../../limits.js';
import { DiskProbe, type DiskProbePorts } from './disk-probe.js';

/** Probes a disk that takes `operationMs` for each operation. No timer and no operation ends sooner than a turn of the event loop. */
function start({ operationMs, turnMs }: { operationMs: number; turnMs: number }) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const after = (delayMs: number, callback: () => void) => timers.after(Math.max(delayMs, turnMs), callback);
  const operation = () => new Promise<void>((resolve) => after(operationMs, resolve));
  const verdicts: boolean[] = [];
  const disk: DiskProbe = new DiskProbe('data', {
    clock,
    timers: { after },
    fileSystem: { create: () => operation().then(() => ({ write: operation, sync: operation })) },
    onChange: () => verdicts.push(disk.hangs),
  } as unknown as DiskProbePorts);
  disk.probe();
  return { timers, verdicts };
}

it('reports a disk that hangs, until it answers', async () => {
  const { timers, verdicts } = start({ operationMs: diskHangsMs, turnMs: 0 });
  await timers.advanceAsync(diskHangsMs - 1);
  expect(verdicts).toEqual([]);
  await timers.advanceAsync(1);
  expect(verdicts).toEqual([true]);
  await timers.advanceAsync(2 * diskHangsMs);
  expect(verdicts).toEqual([true, false]);
});

it('does not blame a fast disk for a slow event loop', async () => {
  const { timers, verdicts } = start({ operationMs: 1, turnMs: diskHangsMs / 2 });
  await timers.advanceAsync(10 * diskHangsMs);
  expect(verdicts).toEqual([]);
});
