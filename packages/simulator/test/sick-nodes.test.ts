import { describe, expect, it } from '@jest/globals';

import { simulateDrawn as simulate, type Surroundings } from '../src/index.js';

const ids = ['a', 'b', 'c'];
const faults: Record<string, (surroundings: Surroundings, index: number) => unknown> = {
  killed: ({ nodes }, index) => nodes[index]!.kill(),
  frozen: ({ nodes }, index) => nodes[index]!.pause(14_000),
  'cut off': ({ partition }, index) => partition([ids[index]!], ids.toSpliced(index, 1)),
  'waiting for its disk': ({ nodes }, index) => nodes[index]!.hangDisk(14_000),
  'slow to sync by 150 ms': ({ nodes }, index) => nodes[index]!.slowDisk(150),
  'slow to sync by 500 ms': ({ nodes }, index) => nodes[index]!.slowDisk(500),
};

const keys = Array.from({ length: 12 }, (_, index) => `key${index}`);

/** Tells the result, and how much virtual time it took. */
async function timed<T>({ nowMs }: Surroundings, operation: Promise<T>) {
  const beganAtMs = nowMs();
  const result = await operation;
  return { result, tookMs: nowMs() - beganAtMs };
}

describe.each([
  ['the home', 0],
  ['another owner', 1],
])('while %s is', (_, place) => {
  it.each(Object.keys(faults))(
    '%s, locks survive, updates in flight count once, and later operations are quick',
    async (fault) => {
      await simulate({
        seed: 1,
        scenario: async (surroundings) => {
          const { client, sleep } = surroundings;
          const [busy, idle, unrouted] = [client(), client(), client({ routing: false })];
          for (const each of [busy, idle, unrouted]) for (const key of keys) await each.increment(key);
          const locks = await Promise.all(keys.map((key) => busy.lock(`lock:${key}`)));
          await sleep(1_500);
          await busy.getMany(keys);

          const { partitions } = await busy.describe();
          await faults[fault]!(surroundings, partitions[0]![place]! - 1);
          const inFlight = timed(surroundings, Promise.all(keys.map((key) => busy.increment(key))));
          await sleep(2_500);
          expect((await inFlight).result).toEqual(keys.map(() => 4));
          expect((await inFlight).tookMs).toBeLessThanOrEqual(2_000);

          for (const each of [idle, unrouted, busy]) {
            for (const key of keys) {
              expect((await timed(surroundings, each.increment(key))).tookMs).toBeLessThanOrEqual(100);
              expect((await timed(surroundings, each.get(key))).tookMs).toBeLessThanOrEqual(100);
            }
            await sleep(3_000);
          }
          expect((await timed(surroundings, client().increment('key0'))).tookMs).toBeLessThanOrEqual(500);
          expect(locks.filter(({ signal }) => signal.aborted)).toEqual([]);
        },
      });
    },
    60_000,
  );
});

it('updates wait for disks that all hang together, and none ends unknown', async () => {
  const { result } = await simulate({
    seed: 1,
    scenario: async ({ client, nodes }) => {
      const kv = client();
      for (const key of keys) await kv.increment(key);
      for (const node of nodes) node.hangDisk(1_500);
      return Promise.all(keys.map((key) => kv.increment(key)));
    },
  });
  expect(result).toEqual(keys.map(() => 2));
}, 60_000);

it('a node that has lost its peers refuses strong writes as not applied, serves level ONE, and recovers with them', async () => {
  await simulate({
    seed: 1,
    scenario: async ({ client, nodes: [, ...peers], sleep }) => {
      const kv = client();
      await kv.put('k', 'v', { consistency: 'all' });
      for (const node of peers) await node.powerLoss();
      await sleep(4_000);
      await kv.get('k', { consistency: 'one' });
      const refusal = { code: 'unavailable', outcome: 'not-applied', required: 2, received: 0 };
      await expect(kv.put('k', 'w', { timeoutMs: 500 })).rejects.toMatchObject(refusal);
      expect(await kv.get('k', { consistency: 'one', timeoutMs: 500 })).toBe('v');
      for (const node of peers) node.start();
      expect(await kv.increment('n')).toBe(1);
    },
  });
}, 60_000);
