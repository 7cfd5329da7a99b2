/** Bursts of new clients, which have no ring yet and so send their updates to all nodes (protocol rule *Ballot limit*). */
import { expect, it } from '@jest/globals';
import type { KvClient, KvError } from '@kv/client';

import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

type Call = (client: KvClient, key: string) => Promise<unknown>;

const increment: Call = (client, key) => client.increment(key);
const putIfAbsent: Call = (client, key) => client.put(key, '1', { ifAbsent: true });
const commit: Call = (client, key) =>
  client.commit({ writes: [key, `${key}.1`].map((each) => ({ type: 'put', key: each, value: '1' })) });

/** Under load a client sends its calls in the first three quarters of their timeout. */
const sendingSeconds = 3.75;

// `bestPerSecond` is the rate of 16 callers on these nodes.
it.each([
  { name: 'increments', call: increment, seed: 1, bestPerSecond: 95 },
  { name: 'conditional puts', call: putIfAbsent, seed: 2, bestPerSecond: 95 },
  { name: 'commits', call: commit, seed: 3, bestPerSecond: 40 },
])('a burst of $name on slow nodes keeps its rate, and leaves no outcome unknown', async (burst) => {
  const { call, seed, bestPerSecond } = burst;
  const layout = { ...layouts.lan, nodes: 3 };
  const cluster = new SceneCluster({ layout, seed, partitions: 16, cpuCostFactor: 3 });
  const { world, machines } = cluster;
  const outcomes = await world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = 2;
    await world.sleep(1_000);
    const clients = Array.from({ length: 50 }, () => cluster.connect('near'));
    await Promise.all(clients.map((client, index) => call(client, `first:${index}`)));
    await world.sleep(500);
    const calls = Array.from({ length: 3_000 }, (_, index) =>
      call(clients[index % clients.length]!, `key:${index}`).then(
        () => 'applied',
        (error: unknown) => (error as KvError).outcome,
      ),
    );
    return Promise.all(calls);
  });
  expect(new Set(outcomes)).toEqual(new Set(['applied', 'not-applied']));
  expect(outcomes.filter((outcome) => outcome === 'applied').length).toBeGreaterThan(
    0.7 * bestPerSecond * sendingSeconds,
  );
});
