/** One client's commits that only increment a key run side by side, and keep their order with its other calls on that key. */
import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

function play(
  scenario: (kv: KvClient, cluster: SceneCluster) => Promise<void>,
  layout = layouts.zones,
): Promise<void> {
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 16 });
  const { world, machines } = cluster;
  return world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = 5;
    await world.sleep(2_000);
    const kv = cluster.connect('near');
    await kv.increment('orders', 0);
    await scenario(kv, cluster);
  });
}

/** Stores an order and counts it. Returns the counter's sum. */
async function storeOrder(kv: KvClient, number: number, lifetime: { ttlMs?: number } = {}): Promise<number> {
  const result = await kv.commit({
    writes: [
      { type: 'put', key: `order:${number}`, value: 'paid', ...lifetime },
      { type: 'increment', key: 'orders' },
    ],
  });
  return result.applied ? Number(result.sums![0]) : NaN;
}

const sorted = (sums: readonly number[]) => sums.toSorted((one, other) => one - other);
const countsUpTo = (last: number) => range(last).map((index) => index + 1);

it.each([
  { which: 'none', reads: () => false },
  { which: 'every other', reads: (number: number) => number % 2 === 0 },
])('transactions that count their orders do not fall behind, if $which reads another key', ({ reads }) =>
  play(async (kv, { world }) => {
    const calls: Promise<number>[] = [];
    for (const number of range(60)) {
      const beganAtMs = world.nowMs;
      const call = kv.transaction(async (tx) => {
        if (reads(number)) await tx.get(`order:${number}`);
        tx.put(`order:${number}`, 'paid');
        tx.increment('orders');
      });
      calls.push(call.then(() => world.nowMs - beganAtMs));
      // This call makes the next commits wait, and they have to catch up.
      if (number === 5) calls.push(kv.increment('orders', 0).then(() => 0));
      await world.sleep(5);
    }
    expect(Math.max(...(await Promise.all(calls)))).toBeLessThan(200);
    expect(await kv.get('orders')).toBe('60');
  }),
);

it('a burst of more such commits than one wave takes gets each sum once', () =>
  play(async (kv) => {
    const [wave, count] = [128, 150];
    const sums = await Promise.all(range(count).map((number) => storeOrder(kv, number)));
    expect(sorted(sums.slice(0, wave))).toEqual(countsUpTo(wave));
    expect(sorted(sums)).toEqual(countsUpTo(count));
  }));

it("a new client's first burst runs side by side as soon as the client knows the ring", () =>
  play(async (_, cluster) => {
    const { world } = cluster;
    const kv = cluster.connect('near');
    const beganAtMs = world.nowMs;
    await Promise.all(range(40).map((number) => storeOrder(kv, number)));
    expect(world.nowMs - beganAtMs).toBeLessThan(400);
  }));

it('such commits take turns at the client if their keys have different replicas, so that none starves', () =>
  play(
    async (kv) => {
      const sums: number[] = [];
      const callers = range(4).map(async (caller) => {
        for (const turn of range(5)) sums.push(await storeOrder(kv, 4 * turn + caller));
      });
      await Promise.all(callers);
      expect(sorted(sums)).toEqual(countsUpTo(20));
    },
    { ...layouts.regions, nodes: 5 },
  ));

it('a put of the counter follows the commits before it, and precedes those after it', () =>
  play(async (kv) => {
    const before = range(5).map((number) => storeOrder(kv, number));
    const reset = kv.put('orders', '100');
    const after = range(5).map((number) => storeOrder(kv, 5 + number));
    expect(sorted(await Promise.all(before))).toEqual(countsUpTo(5));
    expect(await reset).toMatchObject({ previous: '5' });
    expect(sorted(await Promise.all(after))).toEqual([101, 102, 103, 104, 105]);
  }));

it('commits that put, check and increment the same keys in any order never wait for each other in a circle', () =>
  play(async (kv, cluster) => {
    const random = cluster.newRandom();
    const keys = ['a', 'b', 'c'];
    const expected = new Map(keys.map((key) => [key, 0]));
    for (const key of keys) await kv.put(key, '0');
    const commits = range(40).map(() => {
      const spared = random.pick(keys);
      const writes = keys
        .filter((key) => key !== spared)
        .map((key) =>
          random.float() < 0.1
            ? ({ type: 'put', key, value: '0' } as const)
            : ({ type: 'increment', key } as const),
        );
      // This check fails, so the commit only takes its turns.
      if (random.float() < 0.3) return kv.commit({ checks: [{ key: spared, ifAbsent: true }], writes });
      for (const { type, key } of writes) expected.set(key, type === 'put' ? 0 : expected.get(key)! + 1);
      return kv.commit({ writes });
    });
    await Promise.all(commits);
    for (const [key, sum] of expected) expect(await kv.get(key)).toBe(String(sum));
  }));

it.each(['killed', 'frozen'])('such commits each count once if their home is %s', (fault) =>
  play(async (kv, { world, machines }) => {
    const calls: Promise<number>[] = [];
    for (const number of range(30)) {
      if (number === 15 && fault === 'killed') await machines[0]!.kill();
      if (number === 15 && fault === 'frozen') machines[0]!.pause(10_000);
      calls.push(storeOrder(kv, number));
      await world.sleep(3);
    }
    expect(sorted(await Promise.all(calls))).toEqual(countsUpTo(30));
  }),
);

it('such commits give way to a later put if disputed clocks block their lifetimes', () =>
  play(async (kv, { world, machines }) => {
    await machines[2]!.kill();
    machines[0]!.clock.jump(3_000);
    await world.sleep(5_000);
    const blocked = Promise.allSettled(range(3).map((number) => storeOrder(kv, number, { ttlMs: 600_000 })));
    await world.sleep(300);
    await kv.put('orders', '100', { timeoutMs: 1_000 });
    const refusal = { reason: { code: 'clock-drift', outcome: 'not-applied' } };
    expect(await blocked).toMatchObject([refusal, refusal, refusal]);
    expect(await kv.get('orders')).toBe('100');
  }));
