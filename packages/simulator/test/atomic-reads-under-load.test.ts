import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { Surroundings } from '../src/simulate/simulate.js';
import { allKinds, atomically, inTransaction, RingWriters, type WriterKind } from './ring-writers.js';
import { simulateZones, threeRegions } from './simulate-zones.js';

/** Runs on nodes in three zones that lie 4 ms apart. */
function run(nodes: number, scenario: (surroundings: Surroundings) => Promise<void>): Promise<void> {
  const zones = Array.from({ length: nodes }, (_, index) => 'xyz'[index % 3]!);
  return simulateZones({ zones, roundTripsMs: { x: { y: 4, z: 4 }, y: { z: 4 } }, scenario });
}

const twice = [...allKinds, ...allKinds];

describe('atomic reads beside busy writers', () => {
  it('end untorn on three nodes, and so do transactions that only read', () =>
    run(3, async ({ client }) => {
      const writers = await new RingWriters(client, twice, 3).start();
      const kv = client();
      for (let count = 0; count < 3; count += 1) {
        await writers.check(atomically(kv));
        await writers.check(inTransaction(kv));
      }
      await writers.stop();
    }));

  it('show keys with one expiry all alive or all gone, while other keys keep expiring', () =>
    run(3, async ({ client, dateMs }) => {
      const kv = client();
      const keys = Array.from({ length: 120 }, (_, index) => `key${index}`);
      const firstMs = dateMs() + 1_000;
      await Promise.all(keys.map((key, index) => kv.put(key, 'v', { expiresAtMs: firstMs + 3 * index })));
      const expiries = (await kv.getAtomic(keys)).map((entry) => entry!.expiresAtMs!);
      let partial = 0;
      for (let alive = expiries; alive.length > 0;) {
        const entries = await kv.getAtomic(keys, { timeoutMs: 300 });
        alive = expiries.filter((_, index) => entries[index] !== undefined);
        if (alive.length > 0 && alive.length < keys.length) partial += 1;
        expect(expiries.filter((atMs) => atMs >= Math.min(...alive))).toEqual(alive);
      }
      expect(partial).toBeGreaterThan(3);
    }));

  it.each(['healthy', 'killed', 'frozen'])('end untorn on nine nodes, of which one is %s', (state) =>
    run(9, async ({ client, nodes }) => {
      const writers = await new RingWriters(client, twice, 3).start();
      const kv = client();
      await writers.check(atomically(kv));
      if (state === 'killed') await nodes[0]!.kill();
      if (state === 'frozen') nodes[0]!.pause(10_000);
      for (let count = 0; count < 4; count += 1) {
        await writers.check(atomically(kv));
        await writers.check(inTransaction(kv));
      }
      await writers.stop();
    }),
  );

  it.each([3, 6])('end untorn on %i nodes in far regions', (nodes) =>
    simulateZones({
      zones: Array.from({ length: nodes }, (_, index) => 'xyz'[index % 3]!),
      roundTripsMs: threeRegions,
      scenario: async ({ clientIn }) => {
        let count = 0;
        const client = () => clientIn('xyz'[(count += 1) % 3]);
        const writers = await new RingWriters(client, twice, 3).start();
        for (const kv of [client(), client(), client()]) {
          await writers.check(atomically(kv));
          await writers.check(inTransaction(kv));
        }
        await writers.stop();
      },
    }),
  );

  it('end untorn with 3,000 keys, which take three parts and a hold on each', () =>
    run(3, async ({ client }) => {
      const kinds = Array.from({ length: 6 }, (): WriterKind => 'quorum-put');
      const writers = await new RingWriters(client, kinds, 500).start();
      for (let count = 0; count < 2; count += 1) await writers.check(atomically(client()));
      await writers.stop();
    }));

  it.each([3, 5])('end untorn with 12 MB of values on %i nodes', (nodes) =>
    run(nodes, async ({ client }) => {
      const kv = client();
      const large = ['a', 'b', 'c', 'd'].map((key) => [key, key.repeat(3_000_000)] as const);
      for (const [key, value] of large) await kv.put(key, value);
      const writers = await new RingWriters(client, allKinds, 3).start();
      let keptBytes = 0;
      await writers.check(async (keys) => {
        const entries = await kv.getAtomic([...large.map(([key]) => key), ...keys], {
          onPart: (bytes) => (keptBytes += bytes),
        });
        const values = entries.map((entry) => entry!.value);
        expect(keptBytes).toBe(values.join('').length);
        expect(large.every(([, value]) => value === values.shift())).toBe(true);
        return values;
      });
      await writers.stop();
    }),
  );

  it('end beside commits that follow each other on slow disks', () =>
    run(3, async ({ client, nodes, random, sleep }) => {
      for (const node of nodes) node.slowDisk(25);
      const triples = ['a', 'b', 'c'].map((name) => [1, 2, 3].map((index) => `${name}${index}`));
      let isDone = false;
      const writers = [...triples, ...triples].map(async (keys) => {
        const writer = client();
        for (let count = 0; !isDone; count += 1) {
          // Without a pause, the writers would fall into step and share their commits.
          await sleep(random.below(50));
          await writer.commit({ writes: keys.map((key) => ({ type: 'put', key, value: String(count) })) });
        }
      });
      const kv = client();
      const read = async (): Promise<void> => {
        for (let count = 0; count < 3; count += 1) {
          await sleep(1_000);
          const entries = await kv.getAtomic(triples.flat(), { timeoutMs: 2_800 });
          expect(new Set(entries.slice(0, 3).map((entry) => entry!.value)).size).toBe(1);
        }
      };
      await Promise.all([read().finally(() => (isDone = true)), ...writers]);
    }));

  it('end with 3,000 keys that their own client keeps writing', () =>
    run(3, async ({ client, nowMs, random }) => {
      const kv = client();
      const keys = Array.from({ length: 3_000 }, (_, index) => `key${index}`);
      let isDone = false;
      let longestMs = 0;
      const writers = Array.from({ length: 8 }, async () => {
        while (!isDone) {
          const beganAtMs = nowMs();
          await kv.put(random.pick(keys), 'v');
          longestMs = Math.max(longestMs, nowMs() - beganAtMs);
        }
      });
      await Promise.all([kv.getAtomic(keys, { timeoutMs: 500 }).finally(() => (isDone = true)), ...writers]);
      expect(longestMs).toBeLessThan(150);
    }));

  it('time out if too many keys keep expiring, unless those may change', () =>
    run(3, async ({ client, dateMs, sleep }) => {
      const kv = client();
      const keys = Array.from({ length: 1_500 }, (_, index) => `session${index}`);
      const firstMs = dateMs() + 5_000;
      await kv.putMany(keys.map((key, index) => ({ key, value: 'v', expiresAtMs: firstMs + index })));
      await sleep(firstMs - dateMs());
      await expect(kv.getAtomic(keys, { timeoutMs: 100 })).rejects.toMatchObject({
        code: 'timeout',
        reason: 'transaction-conflict',
      });
      const entries = await kv.getAtomic(keys, { mayChange: ({ expiresAtMs }) => expiresAtMs !== undefined });
      expect([entries[0], entries.at(-1)?.value]).toEqual([undefined, 'v']);
    }));
});

describe('readers in a loop', () => {
  const neverReleasing = (kv: KvClient, { keys }: RingWriters): Promise<unknown> => kv.holdKeys(keys);
  const reading = (kv: KvClient, writers: RingWriters) => writers.check(atomically(kv));

  it.each([
    { nodes: 3, readers: 1, act: reading, forMs: 1_000 },
    { nodes: 3, readers: 9, act: reading, forMs: 1_000 },
    { nodes: 9, readers: 18, act: reading, forMs: 1_000 },
    { nodes: 3, readers: 3, act: neverReleasing, forMs: 5_000 },
  ])(
    'leave the writers half of their rate: $readers on $nodes nodes, $act',
    ({ nodes, readers, act, forMs }) =>
      run(nodes, async ({ client, nodes: all, sleep }) => {
        const writers = await new RingWriters(client, allKinds, 3).start();
        const rate = async (duringMs: number): Promise<number> => {
          const before = writers.writes;
          await sleep(duringMs);
          return (writers.writes - before) / duringMs;
        };
        const alone = await rate(300);
        let isDone = false;
        const loops = Array.from({ length: readers }, async (_, index) => {
          const kv = client({ routing: false }, [all[index % nodes]!.id]);
          while (!isDone) await act(kv, writers);
        });
        await sleep(forMs / 5);
        const share = (await rate(forMs)) / alone;
        isDone = true;
        await Promise.all([...loops, writers.stop()]);
        expect(share).toBeGreaterThan(0.5);
      }),
  );
});
