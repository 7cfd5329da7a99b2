import { expect, it } from '@jest/globals';

import { warmUpMs } from '../src/scenes/play-scene.js';
import { type Layout, SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const entries = Array.from({ length: 300 }, (_, index) => [`image:${index}`, 'v'.repeat(100_000)] as const);

/** Returns the virtual time in which a client on a line of 5 Mbit/s stores the entries. */
function uploadMs(layout: Layout): Promise<number> {
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 32 });
  const { world, network, machines } = cluster;
  return world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    await world.sleep(warmUpMs);
    const client = cluster.connect('near', { zone: undefined });
    const { name } = cluster.processesByClient.get(client)!;
    for (const side of ['from', 'to'] as const) network.throttle(name, side, 5);
    await client.get('small');
    await world.sleep(warmUpMs);
    const beganAtMs = world.nowMs;
    await client.putMany(entries, { previous: false });
    return world.nowMs - beganAtMs;
  });
}

it.each([3, 6])(
  'an upload over a slow line of the client takes no longer if all %i nodes name the same zone (rule *Slow lines*)',
  async (nodes) => {
    const withoutZones = { ...layouts.lan, nodes };
    const oneZone = { ...withoutZones, knowsZones: true, isOneZone: true };
    expect(await uploadMs(oneZone)).toBeLessThan(1.05 * (await uploadMs(withoutZones)));
  },
);

it("a node's slow link does not hold back the reads that follow an upload", async () => {
  const cluster = new SceneCluster({ layout: layouts.regions, seed: 1, partitions: 16 });
  const { world, network, machines } = cluster;
  const keys = Array.from({ length: 10_000 }, (_, index) => `key:${index}`);
  const [soonMs, laterMs] = await world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    await world.sleep(warmUpMs);
    const client = cluster.connect('near', {});
    const readMs = async () => {
      const beganAtMs = world.nowMs;
      await client.getMany(keys);
      return world.nowMs - beganAtMs;
    };
    await client.put('warm', '1');
    await world.sleep(1_000);
    void world.sleep(3_000).then(network.throttle(machines[2]!.host, 'to', 5));
    await client.putMany(keys.slice(0, 200).map((key) => [`large:${key}`, 'v'.repeat(10_000)]));
    await world.sleep(1_000);
    const firstMs = await readMs();
    await world.sleep(60_000);
    return [firstMs, await readMs()];
  });
  expect(soonMs).toBeLessThan(2 * laterMs);
});
