import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';
import type { KvError } from '@kv/errors';

import { type Layout, SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

function summaryOf(error: unknown): string {
  const { code, outcome } = error as KvError;
  return `${code} ${outcome}`;
}

/** The links of a scene keep their order, as TCP does. */
function inScene<T>(layout: Layout, act: (kv: KvClient, cluster: SceneCluster) => Promise<T>): Promise<T> {
  const cluster = new SceneCluster({ layout, seed: 1, partitions: 16 });
  return cluster.world.run(async () => {
    await Promise.all(cluster.machines.map((machine) => cluster.start(machine)));
    await cluster.world.sleep(2_000);
    const kv = cluster.connect('near', {});
    await kv.put('warm', '1');
    return act(kv, cluster);
  });
}

describe('many unawaited calls of one client on one key', () => {
  it.each([0, 1, 2])('keep their order if node %d is killed and more calls follow', async (victim) => {
    const sums = await inScene(layouts.regions, async (kv, { machines, world }) => {
      const pairs: Promise<number | undefined>[] = [];
      const putAndIncrement = async (value: number) => {
        const [, sum] = await Promise.all([kv.put('key', String(value)), kv.increment('key')]);
        return sum - value;
      };
      for (const burst of range(12)) {
        for (const index of range(10))
          pairs.push(putAndIncrement(100 * (10 * burst + index)).catch(() => undefined));
        await world.sleep(40);
        if (burst === 3) await machines[victim]!.kill();
      }
      return Promise.all(pairs);
    });
    expect(new Set(sums.filter((sum) => sum !== undefined))).toEqual(new Set([1]));
  });

  it('starve no gets while later writes are retried on very slow disks', async () => {
    const gets = await inScene(layouts.lan, async (kv, { machines, world }) => {
      for (const { disk } of machines) disk.trouble.syncDelayMs = 300;
      const ends = [];
      for (let round = 0; round < 30; round += 1) {
        void Promise.allSettled([kv.put('key', '1'), kv.touch('key', { ttlMs: 60_000 })]);
        await world.sleep(100);
        ends.push(kv.get('key').catch(summaryOf));
        await world.sleep(200);
      }
      return Promise.all(ends);
    });
    // A get can still time out behind the writes that came before it.
    expect(gets.filter((value) => value === '1').length).toBeGreaterThan(0.8 * gets.length);
  });

  it('all fail as unavailable in a known outage, and do not wait for their timeout', async () => {
    const ends = await inScene(layouts.lan, async (kv, { machines }) => {
      for (const machine of machines) await machine.kill();
      await kv.get('warm').catch(() => undefined);
      const calls = range(300).flatMap(() => [kv.put('key', '1'), kv.increment('count')]);
      return Promise.all(calls.map((call) => call.catch(summaryOf)));
    });
    expect(new Set(ends)).toEqual(new Set(['unavailable not-applied']));
  });

  it('are sent as one total although the commits of transactions wait between them', async () => {
    const answeredAtMs = await inScene(layouts.regions, async (kv, { world }) => {
      const increments: Promise<number>[] = [];
      const transactions = range(10).map((index) =>
        kv.transaction(async (tx) => {
          await tx.get(`order:${index}`);
          await world.sleep(2 * index);
          increments.push(kv.increment('count').then(() => world.nowMs));
          tx.put('count', '0');
        }),
      );
      await Promise.allSettled(transactions);
      return Promise.all(increments.slice(0, 10));
    });
    // The first increment is sent alone, and the others wait for it together.
    expect(new Set(answeredAtMs).size).toBe(2);
  });
});
