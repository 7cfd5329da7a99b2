/**
 * What must not pass for an unreachable machine, and what a short cut costs (protocol rule *Reachability*).
 * The profile `unreachable` checks the bound.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { expect, it } from '@jest/globals';
import type { KvClient, RetryEvent } from '@kv/client';

import { Load } from '../src/scenes/load.js';
import { type ClusterSettings, type Layout, SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

interface Day {
  readonly cluster: SceneCluster;
  readonly client: KvClient;
  readonly load: Load;
}

/** The client is in the zone of the home, which is the first machine. Returns the errors of operations, and those of their attempts. */
function play(day: (parts: Day) => Promise<void>, settings: ClusterSettings & { layout?: Layout } = {}) {
  const cluster = new SceneCluster({ layout: layouts.zones, seed: 1, partitions: 16, ...settings });
  const load = new Load(cluster);
  const retries: string[] = [];
  const onRetry = (event: unknown) => retries.push((event as RetryEvent).error.message);
  subscribe('kv:client:retry', onRetry);
  return cluster.world
    .run(async () => {
      await Promise.all(cluster.machines.map((machine) => cluster.start(machine)));
      await cluster.world.sleep(1_000);
      await day({ cluster, client: cluster.connect('home'), load });
      await load.finish();
      return { errors: load.samples.flatMap(({ error }) => error ?? []), retries, samples: load.samples };
    })
    .finally(() => unsubscribe('kv:client:retry', onRetry));
}

it.each<[string, (day: Day) => void]>([
  ['5 % of the packets are lost', ({ cluster }) => cluster.links.forEach((link) => (link.loss = 0.05))],
  [
    'whole processes pause for 300 ms',
    ({ cluster, load }) =>
      load.repeat(async () => {
        for (const machine of cluster.machines) {
          machine.pause(300);
          await cluster.world.sleep(700);
        }
      }),
  ],
])('no node is found unreachable while %s', async (_, trouble) => {
  const unreachable: unknown[] = [];
  await play(async (day) => {
    const { cluster, client, load } = day;
    load.add('increment', 20, () => client.increment('count'));
    trouble(day);
    for (let look = 0; look < 1_000; look += 1) {
      for (const { health } of cluster.machines)
        unreachable.push(...cluster.machines.filter(({ member }) => health!.isSilent(member)));
      await cluster.world.sleep(10);
    }
  });
  expect(unreachable).toHaveLength(0);
});

it('among six nodes, those that share no data with a machine that is gone soon avoid it too', async () => {
  const day = async ({ cluster, client, load }: Day) => {
    const [gone, ...others] = cluster.machines;
    load.add('increment', 100, (random) => client.increment(`count${random.below(50)}`));
    await cluster.world.sleep(3_500);
    for (const link of cluster.links) if ([link.from, link.to].includes(gone!.host)) link.cuts.add(1);
    await cluster.world.sleep(300);
    expect(others.filter(({ health }) => !health!.avoided.has(gone!.member))).toHaveLength(0);
  };
  expect((await play(day, { layout: layouts.six })).errors).toEqual([]);
});

it('a cut of 300 ms causes a failover, and fails no increment of a counter that is reset at LINEARIZABLE', async () => {
  const { errors, retries } = await play(async ({ cluster, client, load }) => {
    load.add('increment', 60, () => client.increment('count'));
    load.add('reset', 20, () => client.put('count', '0', { consistency: 'linearizable' }));
    await cluster.world.sleep(500);
    const { host } = cluster.machines[0]!;
    const links = cluster.links.filter(({ from, to }) => (from === host) !== (to === host));
    for (const link of links) link.cuts.add(1);
    await cluster.world.sleep(300);
    for (const link of links) cluster.network.mend(link, 1);
    await cluster.world.sleep(1_000);
  });
  expect(retries).toContainEqual(expect.stringContaining('its machine'));
  expect(errors).toEqual([]);
});

it('updates that wait for a frozen home are no load on the next node, and end within two seconds', async () => {
  const { errors, retries, samples } = await play(async ({ cluster, client, load }) => {
    const writesOf = (key: string) =>
      ['shared', key].map((key) => ({ type: 'put', key, value: '' }) as const);
    load.add('get', 70, () => client.get('page'));
    load.add('increment', 150, () => client.increment('count'));
    load.add('commit', 30, (random) => client.commit({ writes: writesOf(`key${random.uint32()}`) }));
    await cluster.world.sleep(500);
    cluster.machines[0]!.pause(10_000);
    await cluster.world.sleep(1_500);
  });
  const longestMs = (ofKind: RegExp) =>
    Math.max(...samples.filter(({ kind }) => ofKind.test(kind)).map(({ tookMs }) => tookMs));
  expect(errors).toEqual([]);
  expect(retries.filter((message) => message.includes('overloaded'))).toEqual([]);
  expect(longestMs(/get/)).toBeLessThan(100);
  expect(longestMs(/increment|commit/)).toBeLessThan(2_000);
});

it('a burst of increments at a very slow home, which is as silent as a frozen one, ends none unknown', async () => {
  const burst = async ({ cluster, load }: Day) => {
    const clients = Array.from({ length: 4 }, () => cluster.connect('near'));
    await Promise.all(clients.map((client) => client.get('page')));
    await cluster.world.sleep(1_500);
    for (let count = 0; count < 500; count += 1)
      void load.measure('increment', () => clients[count % clients.length]!.increment(`count${count}`));
  };
  const { errors } = await play(burst, { cpuCostFactor: 3 });
  expect(errors.length).toBeLessThan(250);
  expect(errors.filter((message) => message.includes('unknown'))).toEqual([]);
});
