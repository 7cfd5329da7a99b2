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
  'an upload over a slow line of the client takes no longer if all %i nodes name the same zone (rule 79)',
  async (nodes) => {
    const withoutZones = { ...layouts.lan, nodes };
    const oneZone = { ...withoutZones, knowsZones: true, isOneZone: true };
    expect(await uploadMs(oneZone)).toBeLessThan(1.05 * (await uploadMs(withoutZones)));
  },
);
