/** Bursts of new clients, which have no ring yet and so send their updates to all nodes (protocol rule *Ballot limit*). */
import { expect, it } from '@jest/globals';
import type { KvError } from '@kv/client';

import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

/** In the first three quarters of the timeout, a home with this factor runs about 360 increments of 16 callers. */
const cpuCostFactor = 3;
const succeededMin = 0.7 * 360;

it('a burst of increments that all nodes forward to a slow home keeps its rate, and leaves no outcome unknown', async () => {
  const layout = { ...layouts.lan, nodes: 3 };
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 16, cpuCostFactor });
  const { world, machines } = cluster;
  const outcomes = await world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = 2;
    await world.sleep(1_000);
    const clients = Array.from({ length: 50 }, () => cluster.connect('near'));
    await Promise.all(clients.map((client, index) => client.increment(`first:${index}`)));
    await world.sleep(500);
    const increments = Array.from({ length: 3_000 }, (_, index) =>
      clients[index % clients.length]!.increment(`key:${index}`).then(
        () => 'applied',
        (error: unknown) => (error as KvError).outcome,
      ),
    );
    return Promise.all(increments);
  });
  expect(new Set(outcomes)).toEqual(new Set(['applied', 'not-applied']));
  expect(outcomes.filter((outcome) => outcome === 'applied').length).toBeGreaterThan(succeededMin);
});
