import { describe, expect, it } from '@jest/globals';

import { drawPlan, runPlan } from '../src/index.js';
import { startWorkers } from '../src/runner/workers.adapter.js';
import { createSimulatedProcess } from '../src/world/simulated-process.js';
import { World } from '../src/world/world.js';

describe('a seed that never ends', () => {
  it('fails when virtual time goes on and on', async () => {
    const drawn = drawPlan(1, { nodes: 3 });
    const cluster = { ...drawn.cluster, founders: 1 };
    const { violations } = await runPlan({
      ...drawn,
      cluster,
      operations: [],
      faults: [],
      safetyMs: Infinity,
    });
    expect(violations).toMatchObject([
      { checker: 'watchdog', message: 'no end after 600 s of virtual time' },
    ]);
  }, 120_000);

  it('fails when virtual time stands still, and names the process', async () => {
    const world = new World({ eventsAtOnceMax: 100 });
    const turn = { process: createSimulatedProcess('b#2'), label: 0 };
    const again = (): void => void world.after(0, turn, again);
    world.after(5, turn, again);
    await expect(world.run(() => world.sleep(10))).rejects.toThrow(/stands still at 5.000 ms.* of b#2$/);
  });

  it('is not suspected of a run with many events at different times', async () => {
    const world = new World({ eventsAtOnceMax: 100 });
    for (let event = 0; event < 1_000; event += 1) world.after(event % 20, { label: 0 }, () => undefined);
    await expect(world.run(() => world.sleep(30))).resolves.toBeUndefined();
  });

  it('fails when its process spins or dies, and the other seeds go on', async () => {
    const main = new URL('spinning-worker.mjs', import.meta.url);
    const workers = startWorkers(1, { main, missedHeartbeatsMax: 4 });
    const reports = await Promise.all(
      [7, 8, 9].map((seed) =>
        workers.run({ profile: 'mixed', seed, nodes: undefined, bug: undefined, twice: false }),
      ),
    ).finally(() => workers.close());
    const told = reports.map(({ seed, violations }) => [seed, ...violations.map(({ message }) => message)]);
    expect(told).toEqual([
      [7, expect.stringContaining('its process spins')],
      [8, 'its process ended with code 3'],
      [9],
    ]);
  }, 60_000);
});
