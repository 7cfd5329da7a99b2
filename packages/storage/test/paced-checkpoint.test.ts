import { expect, it } from '@jest/globals';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  type FileSystemShape,
} from '@kv/testing';

import { openEngine } from '../src/engine/open-engine.js';
import { checkpointGrowthBytesMin, checkpointGrowthShare, checkpointLogRatio } from '../src/limits.js';
import { directory, epochMs, store } from './engine-harness.js';

it('a checkpoint keeps up with a log that grows by several slices in each turn', async () => {
  const inner = createMemoryFileSystem();
  const clock = createManualClock({ nowMs: epochMs });
  const timers = createManualTimers(clock);
  // As on a real disk, a write ends in a later turn.
  const fileSystem: FileSystemShape = {
    ...inner,
    create: async (path) => {
      const file = await inner.create(path);
      if (!path.includes('snapshot')) return file;
      const turn = () => new Promise<void>((resolve) => timers.nextTurn(resolve));
      return { ...file, writev: (parts, position) => turn().then(() => file.writev(parts, position)) };
    },
  };
  const snapshotIntervalMs = 60_000;
  const engine = await openEngine(
    { directory, partitions: 8, snapshotIntervalMs, memoryBytesMax: 1e9, durability: 'os' },
    { fileSystem, clock, timers },
  );
  const [keys, value] = [200, 'v'.repeat(100_000)];
  let puts = 0;
  const busyTurn = async (): Promise<void> => {
    for (const end = puts + 10; puts < end; puts += 1)
      store(engine, { key: `key ${puts % keys}`, value, order: puts + 1 });
    timers.advance(5);
    timers.runTurn();
    await new Promise((resolve) => setImmediate(resolve));
  };
  while (puts < keys) await busyTurn();
  timers.advance(snapshotIntervalMs);
  while ((puts - keys) * value.length < 1.25 * checkpointGrowthBytesMin) await busyTurn();
  expect(engine.stats().snapshotBytes).toBeGreaterThan(keys * value.length);
}, 120_000);

it('two checkpoints and the longest log take less than five times the data', () => {
  expect(2 + checkpointLogRatio + checkpointGrowthShare).toBeLessThan(5);
});
