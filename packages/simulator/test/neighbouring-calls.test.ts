/** One client's calls on a key keep their order, but none may fail or starve because of another. */
import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';
import type { KvError } from '@kv/errors';

import { simulateDrawn as simulate } from '../src/index.js';
import type { Machine } from '../src/machines/machine.js';
import { SceneCluster } from '../src/scenes/scene-cluster.js';
import { layouts } from '../src/scenes/scenes.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);
const failureOf = (call: Promise<unknown>) =>
  call.then(
    () => undefined,
    (error: unknown) => error as KvError,
  );

interface Scene {
  readonly kv: KvClient;
  readonly cluster: SceneCluster;
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns the virtual time that the call has taken. */
  readonly timed: (call: () => Promise<unknown>) => Promise<number>;
}

function play<T>(scenario: (scene: Scene) => Promise<T>, { syncMs = 0 } = {}): Promise<T> {
  const cluster = new SceneCluster({ layout: layouts.lan, seed: 1, partitions: 16 });
  const { world, machines } = cluster;
  const timed = async (call: () => Promise<unknown>) => {
    const beganAtMs = world.nowMs;
    await call();
    return world.nowMs - beganAtMs;
  };
  return world.run(async () => {
    await Promise.all(machines.map((machine) => cluster.start(machine)));
    for (const { disk } of machines) disk.trouble.syncDelayMs = syncMs;
    const kv = cluster.connect('near', {});
    await kv.put('key', '0', { consistency: 'all' });
    await world.sleep(3_000);
    return scenario({ kv, cluster, sleep: (ms) => world.sleep(ms), timed });
  });
}

const putAtAll = (kv: KvClient) => kv.put('key', '1', { consistency: 'all' });

async function disputeClocks([ahead, , down]: readonly Machine[]): Promise<void> {
  await down!.kill();
  ahead!.clock.jump(3_000);
}

describe.each([
  {
    name: 'a put at all while a node is down',
    fault: (machines: readonly Machine[]) => machines[2]!.kill(),
    write: putAtAll,
    code: /unavailable/,
  },
  {
    name: 'a put at all while a node is frozen',
    fault: (machines: readonly Machine[]) => machines[2]!.pause(60_000),
    write: putAtAll,
    code: /unavailable|timeout/,
    attemptMs: 2_500,
  },
  {
    name: 'a put with a time to live while the clocks are disputed',
    fault: disputeClocks,
    write: (kv: KvClient) => kv.put('key', '1', { ttlMs: 600_000 }),
    code: /clock-drift/,
  },
])('$name', ({ fault, write, code, attemptMs = 0 }) => {
  const playFault = <T>(scenario: (scene: Scene) => Promise<T>) =>
    play(async (scene) => {
      await fault(scene.cluster.machines);
      await scene.sleep(5_000);
      await scene.kv.put('other', '1');
      return scenario(scene);
    });

  it('holds up no read once an attempt has failed, and is tried again until its timeout', async () => {
    const { longestMs, writesMs } = await playFault(async ({ kv, sleep, timed }) => {
      const writes = [];
      const reads = [];
      for (const index of range(40)) {
        if (index % 10 === 0) writes.push(timed(() => failureOf(write(kv))));
        if (index === 0) await sleep(attemptMs);
        reads.push(timed(() => kv.get('key')));
        reads.push(timed(() => kv.transaction((tx) => tx.get('key'))));
        await sleep(200);
      }
      return { longestMs: Math.max(...(await Promise.all(reads))), writesMs: await Promise.all(writes) };
    });
    expect(longestMs).toBeLessThan(500);
    expect(Math.min(...writesMs)).toBeGreaterThan(4_000);
  });

  it.each<[string, (kv: KvClient) => Promise<unknown>]>([
    ['put', (kv) => kv.put('key', 'later')],
    ['update', (kv) => kv.update('key', () => 'later')],
    ['commit', (kv) => kv.commit({ writes: [{ type: 'put', key: 'key', value: 'later' }] })],
    [
      'transaction',
      (kv) =>
        kv.transaction(async (tx) => {
          await tx.get('key');
          tx.put('key', 'later');
        }),
    ],
  ])('gives way to a later %s, and never overwrites it', async (_, later) => {
    const { errors, laterMs, value } = await playFault(async ({ kv, sleep, timed }) => {
      const blocked = range(3).map(() => failureOf(write(kv)));
      await sleep(attemptMs + 300);
      const laterMs = await timed(() => later(kv));
      const errors = await Promise.race([Promise.all(blocked), sleep(1)]);
      await sleep(6_000);
      return { errors, laterMs, value: await kv.get('key') };
    });
    expect(laterMs).toBeLessThan(500);
    expect(value).toBe('later');
    expect(errors).toMatchObject([
      { code: expect.stringMatching(code) },
      ...range(2).map(() => ({ code: expect.stringMatching(code), outcome: 'not-applied' })),
    ]);
  });

  it('lets no read pass a write that waits behind it and can succeed', async () => {
    const value = await playFault(async ({ kv }) => {
      const calls = [failureOf(write(kv)), kv.put('key', 'later'), kv.get('key')];
      return (await Promise.all(calls))[2];
    });
    expect(value).toBe('later');
  });
});

it('an update with a time to live gives way to a later one without, while the clocks are disputed', async () => {
  const { error, laterMs, value } = await play(async ({ kv, cluster, sleep, timed }) => {
    await disputeClocks(cluster.machines);
    await sleep(5_000);
    const blocked = failureOf(kv.update('key', () => 'expiring', { ttlMs: 600_000 }));
    await sleep(300);
    const laterMs = await timed(() => kv.update('key', () => 'later'));
    return { error: await blocked, laterMs, value: await kv.get('key') };
  });
  expect(error).toMatchObject({ code: 'clock-drift', outcome: 'not-applied' });
  expect(laterMs).toBeLessThan(1_000);
  expect(value).toBe('later');
});

it('puts at all that reads have passed succeed in their order when the node is back', async () => {
  const value = await play(async ({ kv, cluster, sleep }) => {
    const node = cluster.machines[2]!;
    await node.kill();
    const puts = ['a', 'b'].map((value) => kv.put('key', value, { consistency: 'all' }));
    await sleep(200);
    await kv.get('key');
    await Promise.all([cluster.start(node), ...puts]);
    return kv.get('key');
  });
  expect(value).toBe('b');
});

describe.each<[string, (kv: KvClient, work: () => Promise<void>) => Promise<unknown>]>([
  ['an update', (kv, work) => kv.update('key', async () => (await work(), 'changed'))],
  [
    'a transaction',
    (kv, work) =>
      kv.transaction(async (tx) => {
        await Promise.all([tx.get('key'), tx.get('second')]);
        await work();
        tx.put('key', 'changed');
      }),
  ],
])("%s beside its client's puts", (_, change) => {
  /** Keeps two keys busy while `act` runs, and returns the time of each put. */
  async function besidePuts({ kv, sleep, timed }: Scene, act: () => Promise<unknown>): Promise<number[]> {
    let isRunning = true;
    const putsMs: number[] = [];
    const loops = ['key', 'key', 'second'].map(async (key) => {
      while (isRunning) putsMs.push(await timed(() => kv.put(key, 'put')));
    });
    await sleep(100);
    await act();
    isRunning = false;
    await Promise.all(loops);
    return putsMs;
  }

  it('runs its function at most twice', async () => {
    const runs = range(10).map(() => 0);
    const scenario = (scene: Scene) =>
      besidePuts(scene, async () => {
        for (const index of runs.keys()) {
          await change(scene.kv, () => ((runs[index]! += 1), scene.sleep(20)));
          await scene.sleep(50);
        }
      });
    const putsMs = await play(scenario, { syncMs: 3 });
    expect(Math.max(...runs)).toBe(2);
    expect(Math.max(...putsMs)).toBeLessThan(150);
  });

  it('runs its function at most twice if the key is idle between the puts', async () => {
    const runs = await play(async ({ kv, sleep }) => {
      let runs = 0;
      await change(kv, async () => {
        runs += 1;
        await sleep(10);
        void kv.put('key', 'put');
        await sleep(10);
      });
      return runs;
    });
    expect(runs).toBe(2);
  });

  it('lets a held put with a short timeout succeed, and a get at one see it', async () => {
    const values = await play(async ({ kv, sleep }) => {
      const changed = change(kv, () => sleep(300));
      await sleep(50);
      await kv.put('key', 'first');
      await sleep(300);
      const options = { consistency: 'one', timeoutMs: 100 } as const;
      const [, seen] = await Promise.all([kv.put('key', 'held', options), kv.get('key', options)]);
      await changed;
      return [seen, await kv.get('key')];
    });
    expect(values).toEqual(['held', 'changed']);
  });

  it('holds up no read while no write waits', async () => {
    const readMs = await play(async ({ kv, sleep, timed }) => {
      const changed = change(kv, () => sleep(300));
      await sleep(50);
      await kv.put('key', 'first');
      await sleep(300);
      const readMs = await timed(() => Promise.all([kv.get('key'), kv.transaction((tx) => tx.get('key'))]));
      await changed;
      return readMs;
    });
    expect(readMs).toBeLessThan(20);
  });

  it('holds them back only once if its function is slow, for a tenth of the timeout', async () => {
    const scenario = (scene: Scene) =>
      besidePuts(scene, () => failureOf(change(scene.kv, () => scene.sleep(1_000))));
    const late = (await play(scenario, { syncMs: 20 })).filter((ms) => ms > 400);
    expect(late.length).toBeLessThanOrEqual(3);
    expect(Math.max(...late)).toBeLessThan(800);
  });
});

describe.each<[string, (kv: KvClient, work: () => Promise<void>) => Promise<unknown>]>([
  ['updates', (kv, work) => kv.update('key', async (value) => (await work(), `${value}.`))],
  [
    'transactions',
    (kv, work) =>
      kv.transaction(async (tx) => {
        const value = await tx.get('key');
        await work();
        tx.put('key', `${value}.`);
      }),
  ],
])('%s that queue up on one key', (_, change) => {
  const queueUp = (options: { timeoutMs?: number }) =>
    play(async ({ cluster, sleep, timed }) => {
      const kv = cluster.connect('near', options);
      let errors!: (KvError | undefined)[];
      const calls = () => range(80).map(() => failureOf(change(kv, () => sleep(100))));
      const tookMs = await timed(async () => (errors = await Promise.all(calls())));
      return { tookMs, errors: errors.filter((error) => error !== undefined) };
    });

  it('end within the timeout that their client was given', async () => {
    const { tookMs, errors } = await queueUp({ timeoutMs: 5_000 });
    expect(tookMs).toBeLessThan(6_000);
    expect(errors[0]).toMatchObject({ code: 'timeout', outcome: 'not-applied' });
  });

  it('all succeed if nobody gave a timeout', async () => {
    const { tookMs, errors } = await queueUp({});
    expect(tookMs).toBeGreaterThan(8_000);
    expect(errors).toEqual([]);
  });
});

it.each([1, 2])(
  'no increment is lost to an update or a transaction that holds it back amid faults (seed %d)',
  async (seed) => {
    const { result } = await simulate({
      seed,
      faults: true,
      profile: 'updates-crashes',
      scenario: async ({ client, sleep, random, endFaults }) => {
        const kv = client();
        const next = (value = '0') => String(Number(value) + 1);
        const calls = [
          ...range(6).map(() => () => kv.increment('count')),
          () => kv.update('count', next),
          () => kv.transaction(async (tx) => tx.put('count', next(await tx.get('count')))),
        ];
        const ends = [];
        while (ends.length < 600) {
          ends.push(
            random
              .pick(calls)()
              .then(
                () => 'applied',
                (error: unknown) => (error as KvError).outcome,
              ),
          );
          await sleep(random.below(30));
        }
        await endFaults();
        await sleep(10_000);
        return { ends: await Promise.all(ends), total: Number(await kv.get('count')) };
      },
    });
    expect(result.total).toBeGreaterThanOrEqual(result.ends.filter((end) => end === 'applied').length);
    expect(result.total).toBeLessThanOrEqual(result.ends.filter((end) => end !== 'not-applied').length);
  },
);

describe('increments that would share a total', () => {
  const max = 2n ** 63n - 1n;

  it.each([
    [
      [1n, 1n, 100n, 1n],
      [max - 9n, max - 8n, 'not-applied', max - 7n],
    ],
    [
      [1n, 1n, 1n, 100n],
      [max - 9n, max - 8n, max - 7n, 'not-applied'],
    ],
    [
      [1n, 100n, -100n, 1n],
      [max - 9n, 'not-applied', max - 109n, max - 108n],
    ],
  ])('fail alone if they overflow (%#)', async (amounts, expected) => {
    const ends = await play(async ({ kv }) => {
      await kv.put('key', String(max - 10n));
      const sums = amounts.map((by) =>
        kv.increment('key', by).catch((error: unknown) => (error as KvError).outcome),
      );
      return Promise.all([...sums, kv.get('key')]);
    });
    expect(ends).toEqual([...expected, String(expected.findLast((sum) => typeof sum === 'bigint'))]);
  });
});
