/** Holds let reads, transactions and updates end beside busy writers, and make no write fail. */
import { describe, expect, it } from '@jest/globals';
import { deleteKey, type KvClient } from '@kv/client';

import type { ZonedSurroundings } from '../src/simulate/simulate.js';
import { simulateZones, threeRegions, warmedUp } from './simulate-zones.js';

const layouts = {
  local: { x: { y: 1, z: 1, far: 60 }, y: { z: 1, far: 60 }, z: { far: 60 } },
  regions: threeRegions,
};

function run(
  layout: keyof typeof layouts,
  scenario: (surroundings: ZonedSurroundings) => Promise<void>,
  nodes = 3,
): Promise<void> {
  const zones = Array.from({ length: nodes }, (_, index) => 'xyz'[index % 3]!);
  return simulateZones({ zones, roundTripsMs: layouts[layout], scenario });
}

/** Begins a call at a steady rate, whether or not the earlier ones have ended. `stop` rejects if a call has failed. */
function steadily(
  { nowMs, sleep }: ZonedSurroundings,
  everyMs: number,
  call: (count: number) => Promise<unknown>,
) {
  const state = { isOver: false, longestMs: 0, totalMs: 0 };
  const calls: Promise<void>[] = [];
  const loop = (async () => {
    while (!state.isOver) {
      const beganAtMs = nowMs();
      const ending = call(calls.length).then(() => {
        state.longestMs = Math.max(state.longestMs, nowMs() - beganAtMs);
        state.totalMs += nowMs() - beganAtMs;
      });
      ending.catch(() => undefined);
      calls.push(ending);
      await sleep(everyMs);
    }
  })();
  return {
    stop: async (): Promise<{ readonly longestMs: number; readonly meanMs: number }> => {
      state.isOver = true;
      await loop;
      await Promise.all(calls);
      return { longestMs: state.longestMs, meanMs: state.totalMs / calls.length };
    },
  };
}

type Write = (kv: KvClient, timeoutMs: number, count: number) => Promise<unknown>;

const writes: Record<'increments' | 'puts' | 'puts at quorum' | 'puts and increments' | 'commits', Write> = {
  increments: (kv, timeoutMs) => kv.increment('key', 1, { timeoutMs }),
  puts: (kv, timeoutMs) => kv.put('key', '1', { timeoutMs }),
  'puts at quorum': (kv, timeoutMs) => kv.put('key', '1', { timeoutMs, consistency: 'quorum' }),
  'puts and increments': (kv, timeoutMs, count) =>
    count % 3 === 0 ? kv.put('key', '1', { timeoutMs }) : kv.increment('key', 1, { timeoutMs }),
  commits: (kv, timeoutMs) =>
    kv.commit({ writes: ['key', 'other'].map((key) => ({ type: 'increment', key })) }, { timeoutMs }),
};

describe('a held write', () => {
  it.each([
    { layout: 'local', zone: 'x', timeoutMs: 100, everyMs: 7 },
    { layout: 'local', zone: 'far', timeoutMs: 160, everyMs: 170 },
    { layout: 'regions', zone: 'y', timeoutMs: 400, everyMs: 200 },
  ] as const)(
    'succeeds with a timeout of $timeoutMs ms, from the zone $zone of the layout $layout',
    ({ layout, zone, timeoutMs, everyMs }) =>
      run(layout, async (world) => {
        const holder = await warmedUp(world.clientIn('x'), world);
        const writer = await warmedUp(world.clientIn(zone), world);
        for (const write of Object.values(writes)) {
          await write(writer, 5_000, 0);
          await holder.holdKeys(['key']);
          const writing = steadily(world, everyMs, (count) => write(writer, timeoutMs, count));
          await world.sleep(Math.max(250, timeoutMs));
          expect((await writing.stop()).longestMs).toBeLessThan(timeoutMs);
          await world.sleep(1_500);
        }
      }),
  );

  it.each([
    { timeoutMs: 100, waitMs: 50 },
    { timeoutMs: 5_000, waitMs: 200 },
  ])('waits for about $waitMs ms if its timeout is $timeoutMs ms', ({ timeoutMs, waitMs }) =>
    run('local', async (world) => {
      const writer = await warmedUp(world.client(), world);
      await world.client().holdKeys(['key']);
      const beganAtMs = world.nowMs();
      await writer.increment('key', 1, { timeoutMs });
      expect(Math.abs(world.nowMs() - beganAtMs - waitMs)).toBeLessThan(10);
    }),
  );

  it.each([
    { layout: 'local', nodes: 3, timeoutMs: 100 },
    { layout: 'local', nodes: 4, timeoutMs: 50 },
    { layout: 'regions', nodes: 3, timeoutMs: 1_000 },
  ] as const)(
    "lets its client's next write succeed within $timeoutMs ms, on $nodes nodes in the layout $layout",
    ({ layout, nodes, timeoutMs }) =>
      run(
        layout,
        async (world) => {
          const [holder, kv] = [world.client(), await warmedUp(world.client(), world)];
          for (const earlier of Object.values(writes)) {
            for (const later of [writes.increments, writes.puts, writes.commits]) {
              await later(kv, 5_000, 0);
              await holder.holdKeys(['key']);
              const held = [0, 1].map((count) => earlier(kv, 5_000, count));
              await world.sleep(5);
              const beganAtMs = world.nowMs();
              await later(kv, timeoutMs, 0);
              expect(world.nowMs() - beganAtMs).toBeLessThan(timeoutMs);
              await Promise.all(held);
              await world.sleep(1_500);
            }
          }
        },
        nodes,
      ),
  );

  it('goes ahead in call order for a write of another key that waits for it through a commit, and the hold stays', () =>
    run('local', async (world) => {
      const kv = await warmedUp(world.client(), world);
      await world.client().holdKeys(['key']);
      const heldAtMs = world.nowMs();
      const earlier = [kv.put('key', '10'), writes.commits(kv, 5_000, 0)];
      expect(await kv.increment('other', 1, { timeoutMs: 100 })).toBe(2);
      await Promise.all(earlier);
      expect(await kv.increment('key')).toBe(12);
      expect(world.nowMs() - heldAtMs).toBeGreaterThan(190);
    }));

  it("goes ahead with its whole wave by one request, which leaves room for the client's other calls", () =>
    run('local', async (world) => {
      const kv = await warmedUp(world.client({ operationsMax: 100 }), world);
      const claims = Array.from({ length: 51 }, () => kv.put('key', '1', { ifAbsent: true }));
      await claims[0];
      for (const node of world.nodes) node.pause(200);
      const overdue = Promise.allSettled([kv.increment('key', 1, { timeoutMs: 400 })]);
      await world.sleep(120);
      const gets = await Promise.allSettled(Array.from({ length: 30 }, (_, index) => kv.get(`${index}`)));
      await Promise.all([...claims, overdue]);
      expect(gets.filter(({ status }) => status === 'rejected')).toEqual([]);
    }));

  it("succeeds with a short timeout while its own client's transaction holds the key", () =>
    run('local', async (world) => {
      const kv = await warmedUp(world.client(), world);
      const deposits = steadily(world, 40, () =>
        kv.transaction((tx) => tx.increment('key'), { timeoutMs: 100 }),
      );
      const withdrawal = kv.transaction(
        async (tx) => {
          const balance = await tx.get('key');
          await world.sleep(150);
          tx.put('copy', String(balance));
        },
        { timeoutMs: 2_000 },
      );
      await Promise.allSettled([withdrawal]);
      const { longestMs } = await deposits.stop();
      expect(longestMs).toBeGreaterThan(40);
    }));
});

type Rewrite = (kv: KvClient, change: (value: string | undefined) => Promise<string>) => Promise<unknown>;

const rewrites: [string, Rewrite][] = [
  ['an update', (kv, change) => kv.update('key', change)],
  [
    'a transaction',
    (kv, change) => kv.transaction(async (tx) => tx.put('key', await change(await tx.get('key')))),
  ],
];

describe.each(rewrites)('%s beside steady puts', (_name, rewrite) => {
  const slowly =
    ({ sleep }: ZonedSurroundings, ms: number) =>
    async (value: string | undefined) => {
      await sleep(ms);
      return `${value}, checked`;
    };

  it.each([
    { layout: 'local', nodes: 3, runMs: 40, putsToo: false },
    { layout: 'local', nodes: 5, runMs: 150, putsToo: true },
    { layout: 'regions', nodes: 3, runMs: 230, putsToo: false },
  ] as const)(
    'succeeds with a function of $runMs ms on $nodes nodes in the layout $layout (its client puts too: $putsToo)',
    ({ layout, nodes, runMs, putsToo }) =>
      run(
        layout,
        async (world) => {
          const kv = await warmedUp(world.clientIn('x'), world);
          const writers = [world.clientIn('x'), putsToo ? kv : world.clientIn('x')];
          const puts = steadily(world, 20, (count) => writers[count % 2]!.put('key', String(count)));
          await world.sleep(500);
          await rewrite(kv, slowly(world, runMs));
          expect((await puts.stop()).longestMs).toBeGreaterThan(runMs / 2);
        },
        nodes,
      ),
  );

  it("succeeds beside its own client's commits, which pass its hold at the nodes", () =>
    run('local', async (world) => {
      const [kv, writer] = [await warmedUp(world.client(), world), world.client()];
      const commit = () => kv.commit({ writes: [{ type: 'put', key: 'key', value: 'own' }] });
      const puts = steadily(world, 15, (count) => (count % 2 === 0 ? commit() : writer.put('key', 'other')));
      await rewrite(kv, slowly(world, 40));
      expect((await puts.stop()).longestMs).toBeLessThan(200);
    }));

  it('takes no hold while its function outlasts one, and takes one when the function gets faster', () =>
    run('local', async (world) => {
      const [kv, writer] = [world.client(), await warmedUp(world.client(), world)];
      const put = (count: number) => writer.put('key', String(count));
      const first = steadily(world, 30, put);
      let runs = 0;
      const rewriting = rewrite(kv, (value) => slowly(world, (runs += 1) <= 12 ? 250 : 60)(value));
      await world.sleep(12 * 250);
      const stopping = first.stop();
      const second = steadily(world, 30, put);
      expect((await stopping).longestMs).toBeLessThan(25);
      await rewriting;
      await second.stop();
      expect(runs).toBeLessThanOrEqual(15);
    }));
});

describe('an update', () => {
  it.each([
    { does: 'keeps the expiry', options: {}, next: 'new', ttlMs: 60_000 },
    { does: 'sets an expiry', options: { ttlMs: 20_000 }, next: 'new', ttlMs: 20_000 },
    { does: 'removes the expiry', options: { keepTtl: false }, next: 'new', ttlMs: Infinity },
    { does: 'deletes the key', options: {}, next: deleteKey, ttlMs: undefined },
  ] as const)('$does under a hold too', ({ options, next, ttlMs }) =>
    run('local', async (world) => {
      const [kv, writer] = [world.client(), world.client()];
      const put = () => writer.put('key', 'old', { ttlMs: 60_000 });
      await put();
      let runs = 0;
      const change = async () => {
        if ((runs += 1) <= 8) await put();
        return next;
      };
      await kv.update('key', change, options);
      const entry = await kv.getEntry('key');
      const leftMs = entry && (entry.expiresAtMs ?? Infinity) - world.dateMs();
      expect(leftMs && Math.round(leftMs / 1_000) * 1_000).toBe(ttlMs);
      expect([runs, entry?.value]).toEqual([9, entry && next]);
    }),
  );

  it.each([true, false])('takes no hold against other updates (routing: %s)', (routing) =>
    run(
      'local',
      async (world) => {
        const [kv, rival] = [world.client({ routing }), await warmedUp(world.client({ routing }), world)];
        let [runs, longestMs] = [0, 0];
        const add = (value: string | undefined) => String(Number(value ?? 0) + 1);
        const sum = await kv.update('key', async (value) => {
          const beganAtMs = world.nowMs();
          if ((runs += 1) <= 20) await rival.update('key', add);
          longestMs = Math.max(longestMs, world.nowMs() - beganAtMs);
          return add(value);
        });
        expect(sum).toBe('21');
        expect(longestMs).toBeLessThan(50);
      },
      5,
    ),
  );
});

describe('hundreds of atomic reads of popular keys in a second', () => {
  it.each([
    { which: 'the same keys', keysOf: () => ['likes', 'views'] },
    { which: 'a further key each', keysOf: (count: number) => ['likes', 'views', `user${count}`] },
  ])('keep up between regions with $which, and leave writers half of their rate', ({ keysOf }) =>
    run(
      'regions',
      async (world) => {
        const readers = [world.clientIn('x'), world.clientIn('y')];
        const state = { writes: 0, isOver: false };
        const loops = ['likes', 'views', 'likes', 'views', 'other'].map(async (key, index) => {
          const writer = world.clientIn('xy'[index % 2]);
          for (; !state.isOver; state.writes += key === 'other' ? 0 : 1) await writer.increment(key);
        });
        const rate = async (duringMs: number): Promise<number> => {
          const before = state.writes;
          await world.sleep(duringMs);
          return (state.writes - before) / duringMs;
        };
        await world.sleep(1_000);
        const alone = await rate(1_000);
        const popular = steadily(world, 4, (count) => readers[count % 2]!.getAtomic(keysOf(count)));
        const others = steadily(world, 500, () => readers[0]!.getAtomic(['other', 'calm']));
        const share = (await rate(6_000)) / alone;
        const ended = await Promise.all([popular.stop(), others.stop()]).finally(() => (state.isOver = true));
        await Promise.all(loops);
        expect(Math.max(...ended.map(({ meanMs }) => meanMs))).toBeLessThan(1_200);
        expect(share).toBeGreaterThan(0.5);
      },
      5,
    ),
  );
});
