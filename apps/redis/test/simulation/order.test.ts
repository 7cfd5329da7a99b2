import { expect, test } from '@jest/globals';
import type { Surroundings } from '@kv/simulator';

import { publishOrderMs } from '../../src/limits.js';
import type { Client } from '../../src/ports.js';
import { runOrder } from './run-order.js';
import { isLight, seedsOf } from './seeds.js';
import { startSimulatedGateway } from './simulated-gateway.js';

type Start = typeof startSimulatedGateway;

test.each(seedsOf(isLight ? '2-3' : '1-6'))(
  'the commands of pipelining connections take effect in their order, each at one instant, with seed %d',
  async (seed) => {
    const { violations, acknowledged, calls } = await runOrder(seed, { isHealthy: seed % 3 === 0 });

    expect(violations).toEqual([]);
    expect(acknowledged).toBeGreaterThan(100);
    expect(Math.min(calls.getAtomic, calls.commit)).toBeGreaterThan(0);
  },
);

function withClient(plant: (client: Client, world: Surroundings) => void): Start {
  return async (world, ...words) => {
    const gateway = await startSimulatedGateway(world, ...words);
    plant(gateway.client, world);
    return gateway;
  };
}

function readOneByOne(client: Client): void {
  const getAtomic = client.getAtomic.bind(client);
  client.getAtomic = async (keys, options) => {
    const entries = [];
    for (const key of keys as Iterable<string | Uint8Array>)
      entries.push(...(await getAtomic([key], { timeoutMs: options?.timeoutMs })));
    return entries;
  };
}

/** The commit's increments take effect after its other writes. */
function incrementAfterwards(client: Client, { sleep }: Surroundings): void {
  const commit = client.commit.bind(client);
  client.commit = async (request, options) => {
    const { increment = [], ...others } = Object.groupBy(request.writes ?? [], ({ type }) => type);
    const result = await commit({ ...request, writes: Object.values(others).flat() }, options);
    if (!result.applied || increment.length === 0) return result;
    return sleep(50).then(() => commit({ writes: increment }, options));
  };
}

function deleteOneByOne(client: Client, { sleep }: Surroundings): void {
  const commit = client.commit.bind(client);
  client.commit = async (request, options) => {
    const [first, ...others] = request.writes ?? [];
    if (first?.type !== 'delete' || others.some(({ type }) => type !== 'delete'))
      return commit(request, options);
    const result = await commit({ ...request, writes: [first] }, options);
    if (!result.applied) return result;
    for (const write of others) await sleep(50).then(() => commit({ writes: [write] }, options));
    return result;
  };
}

/** The wait for a PUBLISH is the gateway's only timer of about this length. */
const skipWaitForPublish: Start = (world, ...words) => {
  const sleep = (ms: number) => world.sleep(Math.abs(ms - publishOrderMs) < 200 ? 0 : ms);
  return startSimulatedGateway({ ...world, sleep }, ...words);
};

const bugs: [string, RegExp, Start][] = [
  [
    'the waves of a connection overlap',
    /no serial order/,
    (world, options, onDefect) => startSimulatedGateway(world, { ...options, unordered: true }, onDefect),
  ],
  ['an atomic read takes its keys one by one', /no serial order.*(MGET|EXISTS)/, withClient(readOneByOne)],
  ['increments are not part of their commit', /no serial order.*INCR/, withClient(incrementAfterwards)],
  ['a commit deletes its keys one by one', /no serial order/, withClient(deleteOneByOne)],
  ['a write does not wait for an earlier PUBLISH', /no serial order.*PUBLISH/, skipWaitForPublish],
];

test.each(bugs.map(([name, violation, start]) => ({ name, violation, start })))(
  'the checks of the order catch a planted bug: $name',
  async ({ violation, start }) => {
    // Any change of timing decides anew which seeds have the race that a bug needs.
    const violations: string[] = [];
    for (let seed = 1; seed <= 20 && !violations.some((text) => violation.test(text)); seed += 1)
      violations.push(...(await runOrder(seed, { isHealthy: true, start })).violations);

    expect(violations).toContainEqual(expect.stringMatching(violation));
  },
);
