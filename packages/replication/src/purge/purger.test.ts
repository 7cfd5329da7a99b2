import { expect, it } from '@jest/globals';
import { createHybridLogicalClock, timestampOf } from '@kv/hlc';
import { openEngine, systemTimers } from '@kv/storage';
import { createManualClock, createMemoryFileSystem, createRecordingLogger } from '@kv/testing';

import { settle } from '../../test/model/batch-world.js';
import { epochMs } from '../../test/model/core-harness.js';
import { Purger, type PurgerPorts } from './purger.js';

it('asks the members that share data with it about a floor that the disk refuses once, and again when it is stored', async () => {
  const clock = createManualClock({ nowMs: epochMs });
  const fileSystem = createMemoryFileSystem();
  const timers = systemTimers({ keepAlive: false });
  const engine = await openEngine({ directory: 'data', partitions: 1 }, { fileSystem, clock, timers });
  const asked: number[] = [];
  const purger = new Purger(
    { peers: [2, 3], intervalMs: 1_000, delayMs: 1_000, awayAfterMs: 1_000, remainderBytesMax: Infinity },
    {
      engine,
      clock,
      hlc: createHybridLogicalClock({}, { clock }),
      logger: createRecordingLogger(),
      placement: { self: 1, owners: () => [1, 2] },
      membership: { isAdmitted: () => true, incarnations: () => [] },
      peerStates: { of: () => ({}) },
      askForReport: (member: number) => {
        asked.push(member);
        return Promise.reject(new Error('its disk is full, too'));
      },
    } as unknown as PurgerPorts,
  );
  const request = { floor: timestampOf(epochMs - 1_000), incarnations: [] };

  fileSystem.capacityBytes = 0;
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await expect(purger.report(request)).rejects.toThrow();
    await settle();
  }
  expect(asked).toEqual([2]);

  fileSystem.capacityBytes = Infinity;
  expect(await purger.report(request)).toMatchObject(request);
  expect(asked).toEqual([2, 2]);
  await engine.close();
});
