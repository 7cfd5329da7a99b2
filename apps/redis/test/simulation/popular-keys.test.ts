/** Connections of one gateway that pipeline their commands on the same few keys. All times are virtual. */
import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import type { RawClient } from '../raw-client.js';
import { type SimulatedGateway, startSimulatedGateway } from './simulated-gateway.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);
const counters = range(8).map((index) => `limit:${index}`);
const increments = counters.map((key) => `INCR ${key}`);

async function play<T>(scenario: (gateway: SimulatedGateway, world: Surroundings) => Promise<T>): Promise<T> {
  const defects: unknown[] = [];
  const { result } = await simulate({
    seed: 1,
    scenario: async (world) => {
      const gateway = await startSimulatedGateway(world, {}, (error) => defects.push(error));
      await gateway.connect().send('SET', 'ready', 1);
      return scenario(gateway, world);
    },
  });
  expect(defects).toEqual([]);
  return result;
}

/** Counts the commits of the gateway's waves, and those that have failed a check. */
function countCommits({ client }: SimulatedGateway) {
  const counts = { applied: 0, conflicts: 0 };
  const commit = client.commit.bind(client);
  client.commit = async (request, options) => {
    const result = await commit(request, options);
    counts[result.applied ? 'applied' : 'conflicts'] += 1;
    return result;
  };
  return counts;
}

async function repeat(connection: RawClient, rounds: number): Promise<string[][]> {
  const replies = [];
  while (replies.length < rounds) replies.push(await connection.pipeline(...increments));
  return replies;
}

test('pipelines on the same keys never conflict, and those that have waited share a commit', async () => {
  const { counts, replies } = await play(async (gateway) => {
    const counts = countCommits(gateway);
    const replies = await Promise.all(range(10).map(() => repeat(gateway.connect(), 5)));
    return { counts, replies: replies.flat() };
  });
  expect(counts.conflicts).toBe(0);
  expect(counts.applied).toBeLessThan(15);
  const sums = replies.map(([first]) => Number(first!.slice(1))).sort((a, b) => a - b);
  expect(sums).toEqual(range(50).map((index) => index + 1));
  for (const ofPipeline of replies) expect(new Set(ofPipeline).size).toBe(1);
});

test('a pipeline keeps sharing commits beside single commands on its keys', async () => {
  const counts = await play(async (gateway) => {
    const counts = countCommits(gateway);
    let isRunning = true;
    const singles = increments.map(async (command) => {
      const connection = gateway.connect();
      while (isRunning) await connection.pipeline(command);
    });
    await repeat(gateway.connect(), 10);
    isRunning = false;
    await Promise.all(singles);
    return counts;
  });
  expect(counts.applied).toBe(10);
  // Only a wave that begins while no key has a queue can lose its first attempt.
  expect(counts.conflicts).toBeLessThan(3);
});

test('long pipelines that have only one key in common share commits', async () => {
  const counts = await play(async (gateway) => {
    const counts = countCommits(gateway);
    const writesOf = (client: number) => range(300).map((index) => `SET ${client}:${index} 1`);
    await Promise.all(range(5).map((client) => gateway.connect().pipeline(...writesOf(client), 'INCR all')));
    return counts;
  });
  expect(counts).toEqual({ applied: 3, conflicts: 0 });
});

test('a refused command fails alone in a commit that several pipelines share', async () => {
  const replies = await play(async (gateway) => {
    const { client } = gateway;
    const refusal = new KvError('permission-denied', 'no right', { outcome: 'not-applied' });
    const [commit, put] = [client.commit.bind(client), client.put.bind(client)];
    const isRefused = (key: unknown) => String(key) === 'refused';
    client.commit = (request, options) =>
      [...(request.writes ?? [])].some(({ key }) => isRefused(key))
        ? Promise.reject(refusal)
        : commit(request, options);
    client.put = (key, value, options) =>
      isRefused(key) ? Promise.reject(refusal) : put(key, value, options as object);
    const lasts = ['SET a 1', 'SET refused 1', 'SET b 1'];
    const replies = await Promise.all(lasts.map((last) => gateway.connect().pipeline(...increments, last)));
    return [...replies.map((each) => each.at(-1)), await gateway.connect().send('GET', counters[0]!)];
  });
  expect(replies).toEqual(['+OK', expect.stringMatching(/^-NOPERM/), '+OK', '$1 3']);
});

test('a pipeline waits only a part of its time for one that is stuck on another key', async () => {
  const replies = await play(async (gateway, { sleep }) => {
    const { client } = gateway;
    const commit = client.commit.bind(client);
    client.commit = async (request, options) => {
      if ([...(request.writes ?? [])].some(({ key }) => String(key) === 'stuck')) await sleep(60_000);
      return commit(request, options);
    };
    void gateway.connect().pipeline(...increments, 'SET stuck 1');
    await sleep(50);
    return Promise.race([gateway.connect().pipeline(...increments), sleep(1_000)]);
  });
  expect(replies).toEqual(counters.map(() => ':1'));
});
