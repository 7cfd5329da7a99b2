/** Operations that wait for an absent node are no load (protocol rules *Work limit* and *Window*). */
import { expect, it } from '@jest/globals';

import { simulateDrawn as simulate, type Surroundings } from '../src/index.js';

/** Begins an operation after each pause for six seconds. Returns the messages of the errors, and the longest latency. */
async function steadily(
  { sleep, nowMs }: Surroundings,
  pauseMs: number,
  operate: (count: number) => Promise<unknown>,
) {
  const running: Promise<unknown>[] = [];
  const result = { errors: [] as string[], slowestMs: 0 };
  for (let count = 0; count < 6_000 / pauseMs; count += 1) {
    const beganAtMs = nowMs();
    running.push(
      operate(count).then(
        () => (result.slowestMs = Math.max(result.slowestMs, nowMs() - beganAtMs)),
        (error: unknown) => result.errors.push((error as Error).message),
      ),
    );
    await sleep(pauseMs);
  }
  await Promise.all(running);
  return result;
}

it('increments of keys without a quorum fail no others, and their errors name the absent owners', async () => {
  const scenario = async (surroundings: Surroundings) => {
    const { client, nodes, sleep } = surroundings;
    const [kv, frozen] = [client(), nodes.slice(3)];
    const keys = { well: [] as string[], stuck: [] as string[] };
    await sleep(3_000);
    for (let number = 0; number < 50; number += 1) {
      const { replicas } = await kv.explain(`k${number}`);
      const running = replicas.filter(({ member }) => !frozen.some(({ id }) => id === member));
      keys[running.length < 2 ? 'stuck' : 'well'].push(`k${number}`);
    }
    for (const node of frozen) node.pause(15_000);
    await sleep(3_000);
    const count = (some: string[]) =>
      steadily(surroundings, 20, (at) => kv.increment(some[at % some.length]!));
    return Promise.all([count(keys.well), count(keys.stuck)]);
  };
  const [well, stuck] = (await simulate({ nodes: 5, seed: 2, scenario })).result;
  expect(well.errors).toEqual([]);
  expect(well.slowestMs).toBeLessThan(400);
  expect(stuck.errors.filter((message) => /owners|replicas/.test(message)).length).toBeGreaterThan(250);
  expect(stuck.errors.filter((message) => message.includes('overloaded'))).toEqual([]);
});

it('puts at ALL beside a hanging disk delay no gets of their client', async () => {
  const scenario = async (surroundings: Surroundings) => {
    const { client, nodes, sleep } = surroundings;
    const kv = client();
    await kv.put('well', 'v');
    nodes[2]!.hangDisk(15_000);
    await sleep(2_500);
    return Promise.all([
      steadily(surroundings, 20, () => kv.get('well')),
      steadily(surroundings, 100, (at) => kv.put(`k${at}`, 'v'.repeat(100_000), { consistency: 'all' })),
    ]);
  };
  const [well, stuck] = (await simulate({ nodes: 3, seed: 1, scenario })).result;
  expect(well.errors).toEqual([]);
  expect(well.slowestMs).toBeLessThanOrEqual(100);
  expect(stuck.errors).toHaveLength(60);
  expect(stuck.errors.filter((message) => message.includes('overloaded'))).toEqual([]);
});
