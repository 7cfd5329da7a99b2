import { describe, expect, it } from '@jest/globals';
import type { KvClient, KvClientOptions } from '@kv/client';
import type { KvError } from '@kv/errors';
import { compareVersions } from '@kv/hlc';
import { createSeededRandom } from '@kv/testing';

import { simulateDrawn as simulate, type Surroundings, testCluster } from '../src/index.js';
import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

interface Call {
  run(kv: KvClient, key: string, value: string): Promise<unknown>;
  expected(state: string | undefined, value: string): [result: unknown, state: string | undefined];
}

interface Scene extends Surroundings {
  readonly kv: KvClient;
  readonly timed: (call: () => Promise<unknown>) => Promise<number>;
}

/** Each call returns a summary of its result, and `expected` returns the same with the state that follows. */
const calls: Record<string, Call> = {
  put: {
    run: async (kv, key, value) => (await kv.put(key, value)).applied,
    expected: (_, value) => [true, value],
  },
  delete: {
    run: async (kv, key) => (await kv.delete(key)).applied,
    expected: () => [true, undefined],
  },
  increment: {
    run: (kv, key) => kv.increment(key),
    expected: (state) => [Number(state ?? 0) + 1, String(Number(state ?? 0) + 1)],
  },
  claim: {
    run: async (kv, key, value) => (await kv.put(key, value, { ifAbsent: true })).applied,
    expected: (state, value) => [state === undefined, state ?? value],
  },
  touch: {
    run: (kv, key) => kv.touch(key, { ttlMs: 60_000 }),
    expected: (state) => [state !== undefined, state],
  },
  commit: {
    run: async (kv, key, value) => {
      const writes = [key, `${key}:twin`].map((each) => ({ type: 'put' as const, key: each, value }));
      return (await kv.commit({ writes })).applied;
    },
    expected: (_, value) => [true, value],
  },
  get: { run: (kv, key) => kv.get(key), expected: (state) => [state, state] },
};

/** Starts the calls without awaiting them, and returns their results beside those of a single server. */
async function play(kv: KvClient, key: string, names: readonly string[]) {
  let state: string | undefined;
  const expected = names.map((name, index) => {
    const [result, next] = calls[name]!.expected(state, String(1_000 * index));
    state = next;
    return result;
  });
  const results = await Promise.all(
    names.map((name, index) => calls[name]!.run(kv, key, String(1_000 * index))),
  );
  return { results, expected };
}

/** Simulated nodes purge after about a second, so a node that is frozen for longer can leave the outcome of an update unknown. */
function unlessPurged(error: KvError): undefined {
  if (error.outcome !== 'unknown' || !error.message.includes('purged')) throw error;
}

/** Runs a scenario with a client that knows the cluster. `timed` returns a duration in units of one put. */
async function withClient<T>(scenario: (scene: Scene) => Promise<T>, options: KvClientOptions = {}) {
  const { result } = await simulate({
    seed: 1,
    scenario: async (parts) => {
      const kv = parts.client(options);
      const tookMs = async (call: () => Promise<unknown>) => {
        const beganAtMs = parts.nowMs();
        await call();
        return parts.nowMs() - beganAtMs;
      };
      for (const index of range(5)) await kv.put(`warm:${index}`, '1');
      const putMs = await tookMs(() => kv.put('warm', '1'));
      return scenario({ ...parts, kv, timed: async (call) => (await tookMs(call)) / putMs });
    },
  });
  return result;
}

describe('calls of one client on one key that are not awaited', () => {
  const names = Object.keys(calls);
  const writes = names.filter((name) => name !== 'get');

  it.each([undefined, 'quorum'] as const)(
    'take effect in their order at the level %s',
    async (consistency) => {
      const pairs = writes.flatMap((first) => writes.map((second) => [first, second, 'increment', 'get']));
      pairs.push(...writes.filter((name) => name !== 'commit').map((name) => [name, 'get']));
      const played = await withClient(
        ({ kv }) => Promise.all(pairs.map((each) => play(kv, each.join(), each))),
        { consistency },
      );
      for (const { results, expected } of played) expect(results).toEqual(expected);
    },
  );

  it.each([1, 2, 3])('keep their order while a node is killed or frozen (seed %d)', async (seed) => {
    const { result } = await simulate({
      seed,
      scenario: async ({ client, nodes, random, sleep }) => {
        const kv = client();
        const plays = [];
        for (const [round, node] of [...nodes, ...nodes].entries()) {
          for (const index of range(20)) {
            const drawn = range(4).map(() => random.pick(['put', 'put', 'delete', 'claim', 'commit']));
            const names = [...drawn.slice(0, 3), 'increment', drawn[3]!, 'get'];
            plays.push(play(kv, `${round}:${index}`, names).catch(unlessPurged));
            await sleep(random.float());
          }
          if (round % 2 === 0) await node.kill();
          else node.pause(1_500);
          await Promise.all(plays);
          if (round % 2 === 0) node.start();
          await sleep(4_000);
        }
        return Promise.all(plays);
      },
    });
    const known = result.filter((played) => played !== undefined);
    expect(known.length).toBeGreaterThan(0.95 * result.length);
    for (const { results, expected } of known) expect(results).toEqual(expected);
  });

  it.each([
    ['puts', ['put']],
    ['increments', ['increment']],
    ['touches', ['touch']],
  ])('take a few round trips for a thousand %s', async (_, kinds) => {
    const { played, puts } = await withClient(async ({ kv, random, timed }) => {
      let played!: Awaited<ReturnType<typeof play>>;
      const drawn = [...range(1_000).map(() => random.pick(kinds)), 'get'];
      const puts = await timed(async () => (played = await play(kv, 'hot', drawn)));
      return { played, puts };
    });
    expect(played.results).toEqual(played.expected);
    expect(puts).toBeLessThan(40);
  });

  it('take a few round trips for a thousand writes of all kinds, on links that keep their order', async () => {
    await using cluster = await testCluster({ time: 'ticking', latencyMs: 10 });
    const random = createSeededRandom(1);
    const drawn = range(1_000).map(() => random.pick(writes.filter((name) => name !== 'commit')));
    const { results, expected } = await play(cluster.client(), 'hot', [...drawn, 'get']);
    expect(results).toEqual(expected);
  });

  it.each([1, 2])(
    'leave the value of the last put on links that reorder messages (seed %d)',
    async (seed) => {
      const { result } = await simulate({
        seed,
        scenario: async ({ client, nodes, sleep }) => {
          const kv = client();
          await kv.put('warm', '1');
          const values = [];
          for (const key of ['a', 'b', 'c']) {
            for (const node of nodes.slice(1)) await node.kill();
            const ends = [];
            for (const index of range(60)) {
              ends.push(Promise.allSettled([kv.put(key, String(index)), kv.touch(key, { ttlMs: 60_000 })]));
              await sleep(100);
            }
            for (const node of nodes.slice(1)) node.start();
            await Promise.all(ends);
            values.push(await kv.get(key));
          }
          return values;
        },
      });
      expect(result).toEqual(['59', '59', '59']);
    },
  );

  it.each([1, 2, 3])('count each increment once and in order amid faults (seed %d)', async (seed) => {
    const { result } = await simulate({
      seed,
      faults: true,
      profile: 'updates-crashes',
      scenario: async ({ client, sleep, random, endFaults }) => {
        const kv = client();
        const ends = [];
        for (let burst = 0; burst < 300; burst += 1) {
          ends.push(
            ...range(4).map(() =>
              kv.increment('count').catch((error: unknown) => (error as KvError).outcome),
            ),
          );
          await sleep(random.below(60));
        }
        await endFaults();
        await sleep(10_000);
        return { ends: await Promise.all(ends), total: Number(await kv.get('count')) };
      },
    });
    const sums = result.ends.filter((end) => typeof end === 'number');
    expect(sums).toEqual([...new Set(sums)].sort((a, b) => a - b));
    expect(result.total).toBeGreaterThanOrEqual(Math.max(sums.length, sums.at(-1)!));
    expect(result.total).toBeLessThanOrEqual(result.ends.filter((end) => end !== 'not-applied').length);
  });

  it('end together as unknown if the total of their increments may have been stored', async () => {
    const outcomes = await withClient(async ({ kv, nodes, sleep }) => {
      const ends = range(4).map(() => kv.increment('count', 1, { timeoutMs: 1_000 }));
      await ends[0];
      await sleep(0);
      for (const node of nodes) node.pause(3_000);
      return Promise.all(ends.map((end) => end.catch((error: unknown) => (error as KvError).outcome)));
    });
    expect(outcomes).toEqual([1, 'unknown', 'unknown', 'unknown']);
  });

  it('tell each put its own version and the value before it', async () => {
    const { results, stale, fresh } = await withClient(async ({ kv }) => {
      const results = await Promise.all([
        kv.put('key', 'a'),
        kv.put('key', 'b'),
        kv.delete('key'),
        kv.put('key', 'c'),
        kv.put('key', 'd'),
      ]);
      const stale = await kv.put('key', 'e', { ifVersion: results[3].version });
      return { results, stale, fresh: await kv.put('key', 'e', { ifVersion: results[4].version }) };
    });
    expect(results.map(({ previous }) => previous)).toEqual([undefined, 'a', 'b', undefined, 'c']);
    for (const index of range(4))
      expect(compareVersions(results[index]!.version, results[index + 1]!.version)).toBeLessThan(0);
    expect([stale.applied, fresh.applied]).toEqual([false, true]);
  });

  it('store an earlier put if the last one is aborted', async () => {
    const { ends, value } = await withClient(async ({ kv }) => {
      const abort = new AbortController();
      const puts = [kv.put('key', 'a'), kv.put('key', 'b'), kv.put('key', 'c', { signal: abort.signal })];
      abort.abort();
      const ends = await Promise.allSettled(puts);
      return { ends: ends.map(({ status }) => status), value: await kv.get('key') };
    });
    expect({ ends, value }).toEqual({ ends: ['fulfilled', 'fulfilled', 'rejected'], value: 'b' });
  });

  it('store the last put of a run even if it is aborted in flight, and no earlier one after it', async () => {
    const { ends, value } = await withClient(async ({ kv, sleep }) => {
      const abort = new AbortController();
      const puts = [kv.put('key', 'a'), kv.put('key', 'b'), kv.put('key', 'c', { signal: abort.signal })];
      void puts[0]!.then(() => sleep(0.01)).then(() => abort.abort());
      const ends = await Promise.allSettled(puts);
      return { ends: ends.map(({ status }) => status), value: await kv.get('key') };
    });
    expect({ ends, value }).toEqual({ ends: ['fulfilled', 'fulfilled', 'rejected'], value: 'c' });
  });

  it.each([
    ['puts', 1],
    ['puts and touches', 2],
  ])('leave no older value than the last acknowledged after an outage amid %s', async (_, kinds) => {
    // The links of a scene keep their order, as TCP does.
    const cluster = new SceneCluster({ layout: layouts.lan, seed: 1, partitions: 16 });
    const { world, machines } = cluster;
    const rounds = await world.run(async () => {
      await Promise.all(machines.map((machine) => cluster.start(machine)));
      const kv = cluster.connect('near', {});
      const rounds: number[][] = [];
      for (const outageMs of [3_000, 6_000, 10_000]) {
        let acknowledged = -1;
        const ends: Promise<unknown>[] = [];
        const key = `status:${outageMs}`;
        for (const machine of machines.slice(1)) await machine.kill();
        for (const index of range(outageMs / 50)) {
          const put = () =>
            kv.put(key, String(index)).then(() => (acknowledged = Math.max(acknowledged, index)));
          ends.push((index % kinds === 0 ? put() : kv.touch(key, { ttlMs: 60_000 })).catch(() => undefined));
          await world.sleep(50);
        }
        await Promise.all([...machines.slice(1).map((machine) => cluster.start(machine)), ...ends]);
        rounds.push([Number(await kv.get(key)), acknowledged]);
      }
      return rounds;
    });
    for (const [stored, acknowledged] of rounds) {
      expect(acknowledged).toBeGreaterThan(0);
      expect(stored).toBeGreaterThanOrEqual(acknowledged!);
    }
  });

  it('let calls on other keys time out when a run fails as a whole', async () => {
    const code = await withClient(async ({ kv, nodes, sleep }) => {
      const ends = [100, 100, 100].map((timeoutMs) => kv.increment('count', 1, { timeoutMs }).catch(() => 0));
      await ends[0];
      await sleep(0);
      for (const node of nodes) node.pause(60_000);
      return Promise.race([
        kv.put('other', '1').catch((error: unknown) => (error as KvError).code),
        sleep(20_000),
      ]);
    });
    expect(code).toMatch(/timeout|unavailable/);
  });

  it('are seen by an update and a transaction, whose functions no get waits for', async () => {
    const seen = await withClient(async ({ kv, sleep }) => {
      const seen: string[] = [];
      void kv.put('key', 'a');
      const slow = kv.update('key', async (value) => {
        seen.push(`update ${value}`);
        await sleep(1_000);
        seen.push('returned');
        return 'b';
      });
      await sleep(100);
      seen.push(`get ${await kv.get('key')}`);
      await slow;
      void kv.put('key', 'c');
      seen.push(`transaction ${await kv.transaction((tx) => tx.get('key'))}`);
      return seen;
    });
    expect(seen).toEqual(['update a', 'get a', 'returned', 'transaction c']);
  });

  it('keep their own timeouts behind a write that is stuck, and hold up no other key', async () => {
    const result = await withClient(async ({ kv, nodes, nowMs, sleep }) => {
      nodes[0]!.pause(10_000);
      await sleep(3_000);
      const stuck = kv.put('key', 'a', { consistency: 'all' }).catch(() => undefined);
      const beganAtMs = nowMs();
      const error = await kv.get('key', { timeoutMs: 300 }).catch((error: unknown) => error);
      const tookMs = nowMs() - beganAtMs;
      const others = [await kv.get('other'), await kv.get('key', { consistency: 'one', timeoutMs: 300 })];
      await stuck;
      return { error, tookMs, other: others[0] };
    });
    expect(result.error).toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/other writes of/),
    });
    expect(result.tookMs).toBeLessThan(350);
    expect(result.other).toBeUndefined();
  });

  it('do not wait for each other with ordering: false', async () => {
    const isFound = await withClient(
      async ({ kv, nodes, sleep }) => {
        await kv.put('key', 'a');
        nodes[0]!.pause(10_000);
        await sleep(3_000);
        const stuck = kv.put('key', 'b', { consistency: 'all' }).catch(() => undefined);
        return kv.has('key', { timeoutMs: 1_000 }).finally(() => stuck);
      },
      { ordering: false },
    );
    expect(isFound).toBe(true);
  });

  it('all end as closed when the client closes', async () => {
    const codes = await withClient(async ({ kv }) => {
      const ends = [kv.put('key', 'a'), kv.increment('key'), kv.get('key')].map((end) =>
        end.catch((error: unknown) => (error as KvError).code),
      );
      await kv.close();
      return Promise.all(ends);
    });
    expect(codes).toEqual(['closed', 'closed', 'closed']);
  });
});
