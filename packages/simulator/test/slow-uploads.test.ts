import { expect, it } from '@jest/globals';

import { loadGateway } from '../src/scenes/load-gateway.adapter.js';
import { playScene, warmUpMs } from '../src/scenes/play-scene.js';
import { brokenPromises } from '../src/scenes/rules.js';
import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts, sceneNamed } from '../src/scenes/scenes.js';

it.each([
  { mbits: 1, count: 40, bytes: 100_000, syncMs: 0 },
  { mbits: 1, count: 30, bytes: 100_000, syncMs: 40 },
  { mbits: 2, count: 100, bytes: 30_000, syncMs: 0 },
  { mbits: 0.5, count: 600, bytes: 900, syncMs: 2 },
])(
  'putMany stores $count values of $bytes bytes over $mbits Mbit/s, with syncs of $syncMs ms',
  async ({ mbits, count, bytes, syncMs }) => {
    const cluster = new SceneCluster({ layout: layouts.lan, seed: 1, partitions: 16 });
    const { world, network, machines } = cluster;
    const entries = Array.from({ length: count }, (_, index) => [`k${index}`, 'v'.repeat(bytes)] as const);
    const results = await world.run(async () => {
      await Promise.all(machines.map((machine) => cluster.start(machine)));
      for (const { disk } of machines) disk.trouble.syncDelayMs = syncMs;
      await world.sleep(warmUpMs);
      const client = cluster.connect('office');
      network.shareLine('office', mbits);
      await client.get('small');
      return client.putMany(entries);
    });
    expect(results.filter((result) => result instanceof Error)).toEqual([]);
  },
);

it.each([
  ['large puts leave a node again whose link is still slow', 'slow-link-puts/zones/near', 5],
  ['putMany does not take slow disks for load', 'put-many-slow-disks/lan', 3],
])('%s', async (_, scene, seed) => {
  const report = await playScene({ scene, seed }, await loadGateway());
  expect(brokenPromises(sceneNamed(scene), report)).toEqual([]);
});
