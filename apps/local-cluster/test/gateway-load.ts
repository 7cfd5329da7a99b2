import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from '@jest/globals';
import type { ChainableCommander, Redis } from 'ioredis';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';

const accountCount = 6;

/**
 * Each connection moves money by transactions, creates and deletes its pair of keys, counts in a pipeline, and reads all of that, until
 * `work` is done. No command may fail, MGET and EXISTS must show one instant, and no increment may be lost or applied twice.
 *
 * @param work gets a function that resolves once every connection has finished another round
 */
export async function useGatewaysDuring(
  connections: readonly Redis[],
  prefix: string,
  work: (progress: () => Promise<void>) => Promise<void>,
): Promise<void> {
  const accounts = range(accountCount).map((index) => `${prefix}/account/${index}`);
  const counters = range(4).map((index) => `${prefix}/counter/${index}`);
  const pairOf = (index: number) =>
    ['a', 'b'].map((name) => `${prefix}/pair/${index % connections.length}/${name}`);
  const rounds = connections.map(() => 0);
  const sums: unknown[] = [];
  const load = { isOver: false };

  const playRound = async (redis: Redis, index: number, round: number): Promise<void> => {
    const [from, to] = [index, index + 1 + (round % (accountCount - 1))].map(
      (at) => accounts[at % accountCount]!,
    );
    await repliesOf(redis.multi().decrby(from!, 7).incrby(to!, 7));
    const pair = pairOf(index);
    await repliesOf(
      round % 2 === 0 ? redis.multi().mset(pair.flatMap((key) => [key, round])) : redis.multi().del(pair),
    );
    sums.push((await repliesOf(redis.pipeline(counters.map((key) => ['incr', key]))))[0]);
    expect((await redis.mget(accounts)).reduce((sum, balance) => sum + Number(balance), 0)).toBe(0);
    expect([0, 2]).toContain(await redis.exists(pairOf(index + 1)));
  };
  const keepPlaying = async (redis: Redis, index: number): Promise<void> => {
    for (; !load.isOver; rounds[index]! += 1) {
      await playRound(redis, index, rounds[index]!);
      // Without a pause the connections would take the CPU time that a starting node needs.
      await sleep(50);
    }
  };
  const progress = (): Promise<void> => {
    const before = [...rounds];
    return eventually('every connection has finished a round', () =>
      rounds.every((count, index) => load.isOver || count > before[index]!),
    );
  };

  const running = [work(progress), ...connections.map(keepPlaying)];
  await Promise.all(running.map((each) => each.finally(() => (load.isOver = true))));

  expect(new Set(sums)).toEqual(new Set(sums.map((_, index) => index + 1)));
  expect(await connections[0]!.mget(counters)).toEqual(counters.map(() => String(sums.length)));
}

async function repliesOf(commands: ChainableCommander): Promise<unknown[]> {
  const results = (await commands.exec())!;
  expect(results.flatMap(([error]) => error ?? [])).toEqual([]);
  return results.map(([, reply]) => reply);
}
