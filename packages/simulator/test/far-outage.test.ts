import { expect, it } from '@jest/globals';

import { warmUpMs } from '../src/scenes/play-scene.js';
import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

it('the first get of a far client succeeds after an outage that has ended while it was idle', async () => {
  const cluster = new SceneCluster({ layout: layouts.lan, seed: 1, partitions: 16 });
  const { world, network, machines } = cluster;
  const value = await world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    await world.sleep(warmUpMs);
    const client = cluster.connect('near', {});
    const { name } = cluster.processesByClient.get(client)!;
    const links = machines.flatMap(({ host }) => [network.link(name, host), network.link(host, name)]);
    for (const link of links) link.slowMs = 75;
    await client.put('key', 'value');

    const cut = 1;
    for (const link of links) link.cuts.add(cut);
    for (let tries = 0; tries < 3; tries += 1)
      await expect(client.get('key')).rejects.toMatchObject({ name: 'KvError' });
    await world.sleep(5_000);
    for (const link of links) network.mend(link, cut);
    await world.sleep(10_000);
    return client.get('key');
  });
  expect(value).toBe('value');
});
