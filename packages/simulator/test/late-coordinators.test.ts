/** A lone put leaves a silent coordinator soon, and stays with one that is only late. */
import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { Machine } from '../src/machines/machine.js';
import { type Layout, SceneCluster, zones } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

function play(layout: Layout, scenario: (cluster: SceneCluster) => Promise<void>): Promise<void> {
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 16 });
  return cluster.world.run(async () => {
    await Promise.all(cluster.machines.map((machine) => cluster.start(machine)));
    await cluster.world.sleep(2_500);
    await scenario(cluster);
  });
}

/** Returns a client that takes the fast path, and the node that coordinates its puts. */
async function connect(cluster: SceneCluster): Promise<{ kv: KvClient; coordinator: Machine }> {
  const kv = cluster.connect('near');
  for (const turn of range(40)) await kv.put(`warm/${turn}`, '');
  const before = totals(cluster, 'fastWrites');
  await kv.put('key', 'first');
  const index = totals(cluster, 'fastWrites').findIndex((count, each) => count > before[each]!);
  return { kv, coordinator: cluster.machines[index]! };
}

function totals({ machines }: SceneCluster, name: 'fastWrites' | 'recoveredWrites'): number[] {
  return machines.map(({ node }) => node!.coordinator.counters()[name]);
}

async function timed({ world }: SceneCluster, call: () => Promise<unknown>): Promise<number> {
  const beganAtMs = world.nowMs;
  await call();
  return world.nowMs - beganAtMs;
}

function delayPeers({ machines, network }: SceneCluster, { host }: Machine, slowMs: number): void {
  for (const peer of machines) if (peer.host !== host) network.link(host, peer.host).slowMs = slowMs;
}

const faults = {
  frozen: (_: SceneCluster, node: Machine) => node.pause(10_000),
  gone: ({ links }: SceneCluster, { host }: Machine) => {
    for (const link of links) if (link.from === host || link.to === host) link.cuts.add(1);
  },
};

// Each bound is the limit of 50 ms and two latencies, plus the recovery through another node.
it.each([
  { fault: 'frozen', layout: 'zones', boundMs: 80 },
  { fault: 'gone', layout: 'zones', boundMs: 80 },
  { fault: 'frozen', layout: 'regions', boundMs: 330 },
  { fault: 'gone', layout: 'regions', boundMs: 330 },
] as const)(
  'a put gets past a $fault coordinator within $boundMs ms ($layout)',
  ({ fault, layout, boundMs }) =>
    play(layouts[layout], async (cluster) => {
      const { kv, coordinator } = await connect(cluster);
      faults[fault](cluster, coordinator);
      expect(await timed(cluster, () => kv.put('key', 'second'))).toBeLessThan(boundMs);
    }),
);

it('a put stays with a coordinator that waits for its peers, and returns the previous value', () =>
  play(layouts.regions, async (cluster) => {
    const { kv, coordinator } = await connect(cluster);
    delayPeers(cluster, coordinator, 160);
    expect(await kv.put('key', 'second')).toMatchObject({ previous: 'first' });
    expect(totals(cluster, 'recoveredWrites')).toEqual([0, 0, 0]);
  }));

it('a put leaves a coordinator that freezes after it has answered a check', () =>
  play(layouts.regions, async (cluster) => {
    const { kv, coordinator } = await connect(cluster);
    delayPeers(cluster, coordinator, 160);
    void cluster.world.sleep(120).then(() => coordinator.pause(10_000));
    expect(await timed(cluster, () => kv.put('key', 'second'))).toBeLessThan(600);
  }));

it('no racing put fails while a node joins and leaves between regions', () => {
  const roundTripsMs = { home: { other: 30, near: 80 }, other: { near: 60 } };
  return play({ ...layouts.regions, roundTripsMs }, async (cluster) => {
    const clients = [...zones, zones[0]].map((zone) => cluster.connect(zone));
    const failures: unknown[] = [];
    const state = { isOver: false };
    const races = clients.map(async (kv, index) => {
      while (!state.isOver) {
        await kv.put('key', `${index}`).catch((error: unknown) => failures.push(error));
        await cluster.world.sleep(1 + index);
      }
    });
    const founder = cluster.machines[0]!;
    const change = async (begin: () => Promise<unknown>): Promise<void> => {
      const { epoch } = founder.view!;
      await begin();
      while (founder.view!.epoch < epoch + 2 || founder.view!.next) await cluster.world.sleep(50);
      await cluster.world.sleep(300);
    };
    for (const turn of range(3)) {
      const newcomer = cluster.createMachine(`new${turn}`, 'home');
      await change(() => {
        newcomer.join();
        return cluster.start(newcomer);
      });
      await change(() => clients[0]!.changeMembers({ remove: [newcomer.id] }));
    }
    state.isOver = true;
    await Promise.all(races);
    expect(failures).toEqual([]);
  });
}, 60_000);
