import { expect, it } from '@jest/globals';

import { drawPlan } from '../src/index.js';
import { createSimulatedCluster } from '../src/machines/simulated-cluster.js';
import { startCluster, stopCluster } from '../src/runner/start-and-stop.js';
import { World } from '../src/world/world.js';

const hourMs = 3_600_000;

it('a node whose clock is wrong vouches for no watch until the clock is put right', async () => {
  const world = new World();
  const cluster = createSimulatedCluster(drawPlan(1, { nodes: 3 }), { world, bug: undefined });
  const machine = cluster.machines[0]!;
  const client = cluster.createClient([machine.host]);
  const isMarked = await world.run(async () => {
    await startCluster(cluster.machines, world);
    const watcher = client.watch({ keys: { key: 'k' } });
    const isMarkedWithin = async (ms: number): Promise<boolean> => {
      const { nowMs } = world;
      await world.sleep(ms);
      return watcher.vouchedMs > nowMs;
    };
    const before = await isMarkedWithin(3_000);
    await machine.stop();
    machine.clock.jump(hourMs);
    machine.start();
    const meanwhile = await isMarkedWithin(8_000);
    machine.clock.jump(-hourMs);
    const after = await isMarkedWithin(20_000);
    watcher.close({ isAtEnd: false });
    await stopCluster({ ...cluster, clients: [client] }, world);
    return { before, meanwhile, after };
  });
  expect(isMarked).toEqual({ before: true, meanwhile: false, after: true });
  expect(cluster.evidence.problems).toEqual([]);
}, 60_000);
