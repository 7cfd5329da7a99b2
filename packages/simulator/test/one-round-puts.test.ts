/** What an application sees of the fast path. The profiles judge its safety under faults. */
import { describe, expect, it } from '@jest/globals';
import { type KvClient, versionDate } from '@kv/client';

import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

interface Scene {
  readonly kv: KvClient;
  readonly other: KvClient;
  readonly cluster: SceneCluster;
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns the virtual time that the call has taken. */
  readonly timed: (call: () => Promise<unknown>) => Promise<number>;
  /** Returns how many writes of the call were fast, and how many were declined. */
  readonly paths: (call: () => Promise<unknown>) => Promise<{ fast: number; declined: number }>;
}

function play<T>(
  scenario: (scene: Scene) => Promise<T>,
  { layout = layouts.lan, syncMs = 1 } = {},
): Promise<T> {
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 16 });
  const { world, machines } = cluster;
  const total = (name: 'fastWrites' | 'declinedWrites') =>
    machines.reduce((sum, { node }) => sum + (node?.coordinator.counters()[name] ?? 0), 0);
  const paths = async (call: () => Promise<unknown>) => {
    const before = { fast: total('fastWrites'), declined: total('declinedWrites') };
    await call();
    return { fast: total('fastWrites') - before.fast, declined: total('declinedWrites') - before.declined };
  };
  const timed = async (call: () => Promise<unknown>) => {
    const beganAtMs = world.nowMs;
    await call();
    return world.nowMs - beganAtMs;
  };
  return world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = syncMs;
    await world.sleep(2_000);
    const [kv, other] = [cluster.connect('near', {}), cluster.connect('near', {})];
    for (const turn of range(8))
      await Promise.all([kv.put(`one/${turn}`, ''), other.put(`other/${turn}`, '')]);
    return scenario({ kv, other, cluster, sleep: (ms) => world.sleep(ms), timed, paths });
  });
}

describe('a default write', () => {
  it('takes the fast path, and returns the previous value', () =>
    play(async ({ kv, paths }) => {
      const taken = await paths(async () => {
        expect(await kv.put('key', 'first')).toMatchObject({ previous: undefined });
        expect(await kv.put('key', 'second')).toMatchObject({ previous: 'first' });
        expect(await kv.delete('key')).toMatchObject({ previous: 'second' });
      });
      expect(taken).toEqual({ fast: 3, declined: 0 });
    }));

  it('takes as long between regions as one at quorum', () =>
    play(
      async ({ kv, timed }) => {
        const atQuorumMs = await timed(() => kv.put('at quorum', '', { consistency: 'quorum' }));
        expect(await timed(() => kv.put('key', ''))).toBeLessThan(1.1 * atQuorumMs);
      },
      { layout: layouts.regions },
    ));

  it.each([100, 300, 900])('takes the fast path on a quiet cluster, with pauses of %i ms', (pauseMs) =>
    play(async ({ kv, sleep, paths }) => {
      const taken = await paths(async () => {
        for (const turn of range(6)) await sleep(pauseMs).then(() => kv.put(`key/${turn}`, ''));
      });
      // An answer brings no version if its coordinator's sync for that ends after those of the other owners.
      expect(taken.fast).toBeGreaterThanOrEqual(5);
    }),
  );

  it('reaches the fast path even if its timeout is too short for a ticket', () =>
    play(
      async ({ cluster, paths }) => {
        const kv = cluster.connect('near', {});
        for (const turn of range(5)) await kv.get(`warm/${turn}`);
        const taken = await paths(async () => {
          for (const turn of range(6))
            await kv.put(`key/${turn}`, '', { timeoutMs: 110 }).catch(() => undefined);
        });
        expect(taken.fast).toBeGreaterThanOrEqual(4);
      },
      { layout: layouts.regions },
    ));

  it('gets its version from a health check if its client seldom writes', () =>
    play(async ({ kv, sleep, paths }) => {
      for (const pauseMs of [3_000, 10_000, 60_000]) {
        await sleep(pauseMs);
        expect(await paths(() => kv.put('key', ''))).toEqual({ fast: 1, declined: 0 });
      }
    }));

  it('asks for a ticket if the disk is too slow for that health check to bring a version', () =>
    play(
      async ({ kv, sleep, paths }) => {
        await sleep(60_000);
        expect(await paths(() => kv.put('key', 'late'))).toEqual({ fast: 0, declined: 0 });
        expect(await kv.get('key')).toBe('late');
      },
      { syncMs: 40 },
    ));

  it('asks for a ticket if its value is above 16 KiB', () =>
    play(async ({ kv, paths }) => {
      expect(await paths(() => kv.put('key', 'v'.repeat(17_000)))).toEqual({ fast: 0, declined: 0 });
    }));

  it('waits for only one sync while the third replica is down', () =>
    play(
      async ({ kv, cluster, sleep, timed }) => {
        await cluster.machines[2]!.kill();
        await sleep(3_000);
        for (const turn of range(3)) await kv.put(`warm/${turn}`, '');
        expect(await timed(() => kv.put('key', ''))).toBeLessThan(25);
      },
      { syncMs: 20 },
    ));

  it('lies above a write that another client has made since its version was reserved', () =>
    play(async ({ kv, other, sleep, paths }) => {
      await sleep(100);
      await other.put('warm', '');
      await other.put('key', 'earlier');
      const taken = await paths(async () => {
        expect(await kv.put('key', 'later')).toMatchObject({ previous: 'earlier' });
      });
      expect(taken).toEqual({ fast: 0, declined: 1 });
      expect(await other.get('key')).toBe('later');
    }));

  it('takes only two round trips from afar if it is declined', () =>
    play(async ({ kv, other, cluster, sleep, timed, paths }) => {
      await sleep(100);
      await other.put('warm', '');
      await other.put('key', 'earlier');
      for (const link of cluster.links) link.slowMs = cluster.isBetweenNodes(link) ? 0 : 10;
      const taken = await paths(async () => expect(await timed(() => kv.put('key', ''))).toBeLessThan(50));
      expect(taken).toEqual({ fast: 0, declined: 1 });
    }));

  it("overwrites its own client's write at one, which most replicas still lack", () =>
    play(async ({ cluster, sleep }) => {
      for (const number of range(4)) {
        const [kv, key] = [cluster.connect('near', {}), `key/${number}`];
        for (const turn of range(3)) await kv.put(`warm/${turn}`, '');
        await kv.put(key, 'earlier', { consistency: 'one' });
        await kv.delete(key);
        await sleep(50);
        expect(await kv.get(key, { consistency: 'all' })).toBeUndefined();
      }
    }));

  it.each(['lan', 'zones'] as const)(
    "overwrites another client's write at one that has just ended (%s)",
    (name) =>
      play(
        async ({ kv, cluster, sleep }) => {
          const drafter = cluster.connect('home', { consistency: 'one' });
          for (const [turn, value] of ['final', undefined, 'final', undefined].entries()) {
            const key = `key/${turn}`;
            await kv.put('warm', '');
            await sleep(30);
            await drafter.put(key, 'draft');
            await (value === undefined ? kv.delete(key) : kv.put(key, value));
            await sleep(100);
            expect(await kv.get(key, { consistency: 'all' })).toBe(value);
          }
        },
        { layout: layouts[name] },
      ),
  );

  it('is counted once, even if it is declined', () =>
    play(async ({ kv, other, cluster }) => {
      const puts = async () => {
        const vitals = await Promise.all(cluster.machines.map(({ host }) => kv.vitals(host)));
        const calls = vitals.flatMap(({ operations }) => operations).filter(({ name }) => name === 'put');
        return calls.flatMap(({ latencies }) => latencies).reduce((sum, count) => sum + count, 0);
      };
      await other.increment('key');
      const before = await puts();
      await kv.put('key', 'sent as an update');
      expect(await puts()).toBe(before);
    }));

  it('is sent as an update, and not with a ticket, if its key has just had one', () =>
    play(async ({ kv, other, cluster, paths }) => {
      const tickets = () => cluster.machines.map(({ node }) => node!.coordinator.counters().ticketWrites);
      await other.increment('key');
      const before = tickets();
      expect(await paths(() => kv.put('key', '7'))).toEqual({ fast: 0, declined: 1 });
      expect(tickets()).toEqual(before);
      expect(await other.increment('key')).toBe(8);
    }));

  it('of putMany takes the fast path once an earlier call has brought the versions', () =>
    play(async ({ kv, paths }) => {
      const entries = range(200).map((index) => ({ key: `many/${index}`, value: '' }));
      await kv.putMany(entries);
      expect(await paths(() => kv.putMany(entries))).toEqual({ fast: 200, declined: 0 });
    }));
});

describe('after a client has only read for a while', () => {
  async function read({ kv, sleep }: Scene): Promise<void> {
    for (const turn of range(5)) await Promise.all([kv.get(`one/${turn}`), sleep(300)]);
  }

  it('its put takes one round trip between regions, even beside further reads', () =>
    play(
      async (scene) => {
        const { kv, timed } = scene;
        const inRowMs = await timed(() => kv.put('key', ''));
        await read(scene);
        const gets = range(3).map((turn) => kv.get(`one/${turn}`));
        expect(await timed(() => kv.put('key', ''))).toBeLessThan(1.1 * inRowMs);
        await Promise.all(gets);
      },
      { layout: layouts.regions },
    ));

  it('its put asks for a ticket if no node is nearer than the others, because that is faster', () =>
    play(async (scene) => {
      await read(scene);
      expect(await scene.paths(() => scene.kv.put('key', ''))).toEqual({ fast: 0, declined: 0 });
    }));

  it('the puts of its burst stay together, so that they share their syncs', () =>
    play(
      async (scene) => {
        await read(scene);
        const burst = () => Promise.all(range(20).map((turn) => scene.kv.put(`key/${turn}`, '')));
        expect(await scene.paths(burst)).toEqual({ fast: 0, declined: 0 });
      },
      { layout: layouts.zones },
    ));
});

it.each([
  { clients: 8, coordinators: 1 },
  { clients: 24, coordinators: 3 },
])('the lone puts of $clients clients go to $coordinators of three nodes', ({ clients, coordinators }) =>
  play(async ({ cluster }) => {
    const all = range(clients).map(() => cluster.connect('near', {}));
    const putEach = () => Promise.all(all.map((kv, number) => kv.put(`key/${number}`, '')));
    const counts = () => cluster.machines.map(({ node }) => node!.coordinator.counters().fastWrites);
    for (let turn = 0; turn < 36; turn += 1) await putEach();
    const before = counts();
    await putEach();
    expect(counts().filter((count, index) => count > before[index]!)).toHaveLength(coordinators);
  }),
);

describe.each(['lan', 'regions'] as const)('with a version that is most of a second old (%s)', (name) => {
  const layout = layouts[name];

  it('a time to live counts from the put', () =>
    play(
      async ({ kv, cluster, sleep, paths }) => {
        await sleep(800);
        const nowMs = () => cluster.machines[0]!.clock.nowMs();
        const beganAtMs = nowMs();
        expect(await paths(() => kv.put('key', '', { ttlMs: 5_000 }))).toMatchObject({ fast: 1 });
        const endedAtMs = nowMs();
        const { expiresAtMs, version } = (await kv.getEntry('key'))!;
        expect(versionDate(version).getTime()).toBeLessThan(beganAtMs - 700);
        expect(expiresAtMs).toBeGreaterThanOrEqual(Math.floor(beganAtMs) + 5_000);
        expect(expiresAtMs).toBeLessThanOrEqual(endedAtMs + 5_002);
      },
      { layout },
    ));

  it('a put does not return a value that has expired meanwhile', () =>
    play(
      async ({ kv, sleep, paths }) => {
        await kv.put('key', 'short-lived', { ttlMs: 400 });
        await sleep(600);
        const taken = await paths(async () => {
          expect(await kv.put('key', '')).toMatchObject({ previous: undefined });
        });
        expect(taken).toMatchObject({ fast: 1 });
      },
      { layout },
    ));
});

describe.each([
  { fault: 'is killed', boundMs: 100 },
  { fault: 'freezes', boundMs: 150 },
])('when a node $fault', ({ fault, boundMs }) => {
  it.each(range(3))('no racing put fails or waits long, with node %i', (index) =>
    play(async ({ kv, other, cluster, sleep, timed }) => {
      const machine = cluster.machines[index]!;
      const striking = sleep(20).then(() => (fault === 'freezes' ? machine.pause(5_000) : machine.kill()));
      const race = async (client: KvClient) => {
        for (const turn of range(20))
          expect(await timed(() => client.put('hot', `${turn}`))).toBeLessThan(boundMs);
      };
      await Promise.all([race(kv), race(other), striking]);
    }),
  );
});
