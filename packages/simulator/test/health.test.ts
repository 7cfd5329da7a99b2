import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { simulateDrawn as simulate, type Surroundings, testCluster } from '../src/index.js';

const healthy = { canRead: true, canWrite: true, reason: undefined };
const down = (reason: RegExp) => ({ canRead: false, canWrite: false, reason: expect.stringMatching(reason) });

async function run(nodes: number, scenario: (surroundings: Surroundings) => Promise<void>): Promise<void> {
  // This seed draws three copies of each key, also for five nodes.
  await simulate({ nodes, seed: 2, scenario });
}

/** Returns whether puts succeed on keys of many partitions, which is what `canWrite` predicts. */
async function putsSucceed(kv: KvClient): Promise<boolean> {
  const entries = Array.from({ length: 30 }, (_, index) => [`key:${index}`, 'v'] as const);
  return kv.putMany(entries, { timeoutMs: 1_000 }).then(
    () => true,
    () => false,
  );
}

type Node = Surroundings['nodes'][number];
const faults: [string, (node: Node) => Promise<void> | void][] = [
  ['killed', (node) => node.kill()],
  ['without power', (node) => node.powerLoss()],
  ['frozen', (node) => node.pause(60_000)],
];

describe.each(faults)('health with nodes that are %s', (_, fail) => {
  it.each([0, 1, 2])('stays good without node %i of three', (index) =>
    run(3, async ({ client, nodes, sleep }) => {
      const kv = client();
      expect(await kv.health()).toEqual(healthy);
      await fail(nodes[index]!);
      for (let second = 0; second < 7; second += 1) {
        expect(await kv.health()).toEqual(healthy);
        await sleep(1_000);
      }
      expect(await client().health()).toEqual(healthy);
    }),
  );

  it('names two of three at once and from then on, also to a new client', () =>
    run(3, async ({ client, nodes, sleep }) => {
      const kv = client();
      await kv.health();
      for (const node of nodes.slice(1)) await fail(node);
      const expected = down(/^all keys .* 'quorum': .*b does not answer; c does not answer$/);
      expect(await client().health()).toEqual(expected);
      for (let call = 0; call < 12; call += 1) {
        expect(await kv.health()).toEqual(expected);
        await sleep(500);
      }
    }));

  it('says that some keys lack a quorum without two of five', () =>
    run(5, async ({ client, nodes }) => {
      const kv = client();
      await kv.health();
      const { members, partitions } = await kv.describe();
      const owners = members.filter(({ number }) => partitions[0]!.includes(number)).slice(0, 2);
      for (const { id } of owners) await fail(nodes.find((node) => node.id === id)!);
      expect(await kv.health()).toEqual(down(/^some keys .*: . does not answer; . does not answer$/));
      expect(await putsSucceed(kv)).toBe(false);
    }));

  it('resolves within its time-out without any node', () =>
    run(3, async ({ client, nodes, nowMs }) => {
      const kv = client();
      await kv.health();
      for (const node of nodes) await fail(node);
      const beganAtMs = nowMs();
      expect(await kv.health()).toEqual(down(/^no /));
      expect(await client().health({ timeoutMs: 100 })).toEqual(down(/^no /));
      expect(nowMs() - beganAtMs).toBeLessThan(950);
    }));
});

describe('health', () => {
  it("counts replicas at the client's consistency level, and recovers with the nodes", () =>
    run(3, async ({ client, nodes, sleep }) => {
      const clients = (['one', 'quorum', 'linearizable', 'all'] as const).map((consistency) =>
        client({ consistency }),
      );
      const check = async (expected: boolean[]) => {
        await sleep(5_000);
        expect(await Promise.all(clients.map(async (kv) => (await kv.health()).canWrite))).toEqual(expected);
        expect(await Promise.all(clients.map(putsSucceed))).toEqual(expected);
      };
      await nodes[2]!.kill();
      await check([true, true, true, false]);
      await nodes[1]!.kill();
      await check([true, false, false, false]);
      for (const node of nodes.slice(1)) node.start();
      await check([true, true, true, true]);
    }));

  it('notices cuts between nodes that the client still reaches', () =>
    run(3, async ({ client, partition, sleep }) => {
      const kv = client();
      partition(['a'], ['b', 'c']);
      await sleep(3_000);
      expect(await kv.health()).toEqual(healthy);
      partition(['b'], ['c']);
      await sleep(3_000);
      expect(await kv.health()).toEqual(down(/a is cut off from its peers/));
    }));

  it('takes the word of its only node for the members that it does not call', () =>
    run(3, async ({ client, nodes, sleep }) => {
      const kv = client({ routing: false }, ['a']);
      expect(await kv.health()).toEqual(healthy);
      for (const node of nodes.slice(1)) await node.kill();
      await sleep(5_000);
      expect(await kv.health()).toEqual(down(/b does not answer/));
    }));

  it('goes on with the other members when its only endpoint dies', () =>
    run(3, async ({ client, nodes }) => {
      const kv = client({}, ['a']);
      expect(await kv.health()).toEqual(healthy);
      await nodes[0]!.kill();
      expect(await kv.health()).toEqual(healthy);
    }));

  it('bears one wrong clock, but not clocks that all disagree', () =>
    run(3, async ({ client, nodes, sleep }) => {
      const kv = client();
      nodes[0]!.jumpClock(60_000);
      await sleep(3_000);
      expect([await kv.health(), await putsSucceed(kv)]).toEqual([healthy, true]);
      nodes[1]!.jumpClock(-60_000);
      await sleep(3_000);
      expect([await kv.health(), await putsSucceed(kv)]).toEqual([down(/clock is wrong/), false]);
    }));

  it('rejects only for wrong arguments and for the signal', () =>
    run(3, async ({ client }) => {
      const kv = client();
      await expect(kv.health({ timeoutMs: -1 })).rejects.toMatchObject({ code: 'invalid-argument' });
      await expect(kv.health({ timeout: 1 } as never)).rejects.toThrow(/timeout/);
      const controller = new AbortController();
      const reason = new Error('enough');
      const aborted = kv.health({ signal: controller.signal });
      controller.abort(reason);
      await expect(aborted).rejects.toBe(reason);
      await expect(kv.health({ signal: controller.signal })).rejects.toBe(reason);
      await kv.close();
      expect(await kv.health()).toEqual(down(/the client was closed/));
    }));

  it.each([
    [
      'allows only reads when the memory is full',
      [],
      { canRead: true, canWrite: false, reason: expect.stringMatching(/memory limit/) },
    ],
    ['allows writes to a full cache', ['key:'], healthy],
  ])('%s', async (_, evictPrefixes, expected) => {
    const cluster = await testCluster({ time: 'ticking', memoryBytesMax: 4 * 2 ** 20, evictPrefixes });
    try {
      const kv = cluster.client();
      for (let index = 0; index < 100; index += 1)
        await kv.put(`key:${index}`, 'v'.repeat(50_000)).catch(() => undefined);
      expect(await kv.health()).toEqual(expected);
    } finally {
      await cluster.stop();
    }
  });
});
