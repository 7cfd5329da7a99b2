import { expect, it } from '@jest/globals';

import { simulateDrawn as simulate, type Surroundings } from '../src/index.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

async function connect({ client, nodes, sleep }: Surroundings) {
  const kv = client();
  await sleep(3_000);
  await kv.increment('ready');
  return { kv, home: nodes[(await kv.describe()).partitions[0]![0]! - 1]! };
}

it.each(['kill', 'pause'] as const)(
  'thousands of increments of one key each count once after a %s of its home',
  async (fault) => {
    const { result } = await simulate({
      seed: 1,
      scenario: async (surroundings) => {
        const { home } = await connect(surroundings);
        const clients = range(20).map(() => surroundings.client());
        const sums = range(4_000).map((index) => clients[index % 20]!.increment('hot'));
        await sums[500];
        await home[fault](4_000);
        return Promise.all(sums);
      },
    });
    expect(result.sort((a, b) => a - b)).toEqual(range(4_000).map((index) => index + 1));
  },
  120_000,
);

it.each([0.3, 0.99])(
  'a commit of 1,024 keys tells its versions if its node dies after %d of its time',
  async (share) => {
    const keys = range(1_024).map((index) => `key${index}`);
    const commit = {
      checks: keys.map((key) => ({ key, ifAbsent: true }) as const),
      writes: keys.map((key) => ({ type: 'put', key, value: 'v' }) as const),
    };
    const run = (killAfterMs?: number) =>
      simulate({
        seed: 1,
        scenario: async (surroundings) => {
          const { kv, home } = await connect(surroundings);
          const beganAtMs = surroundings.nowMs();
          if (killAfterMs !== undefined) void surroundings.sleep(killAfterMs).then(() => home.powerLoss());
          const result = await kv.commit(commit);
          const tookMs = surroundings.nowMs() - beganAtMs;
          const entries = await Promise.all(keys.map((key) => kv.getEntry(key)));
          expect(result).toEqual({ applied: true, versions: entries.map((entry) => entry?.version) });
          return tookMs;
        },
      });
    const calm = await run();
    // The answer's way back takes a few milliseconds, in which the node's death would no longer matter.
    let tookMs = calm.result;
    const undelayedMsMax = calm.result + 1;
    for (let earlierMs = 0; earlierMs <= 4 && tookMs <= undelayedMsMax; earlierMs += 1)
      tookMs = (await run(share * calm.result - earlierMs)).result;
    expect(tookMs).toBeGreaterThan(undelayedMsMax);
  },
  120_000,
);
