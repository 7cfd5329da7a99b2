import { expect, it } from '@jest/globals';
import { RedisStore } from 'connect-redis';
import type { SessionData } from 'express-session';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { createClient } from 'redis';
import Redlock from 'redlock';

import { eventually } from './eventually.js';
import { startGatewayProcess } from './gateway-process.js';
import { range } from './in-flight.js';
import { createStage } from './stage.js';

const stage = createStage();

it('runs sessions, rate limits and locks on one busy connection of each client while a node is killed', async () => {
  const { nodes, endpoints } = await stage.cluster();
  const { port } = await startGatewayProcess(stage, endpoints, ['--key-prefix', 'redis:']);
  const ioredis = new Redis({ host: '127.0.0.1', port });
  stage.atEnd(() => ioredis.disconnect());
  const nodeRedis = await createClient({ url: `redis://127.0.0.1:${port}` }).connect();
  stage.atEnd(() => nodeRedis.destroy());
  const sessions = new RedisStore({ client: nodeRedis });
  const redlock = new Redlock([ioredis as never], { retryCount: -1, retryDelay: 10, retryJitter: 10 });
  const limit = { points: 1_000_000, duration: 600 };
  const limiters = [
    new RateLimiterRedis({ ...limit, storeClient: ioredis }),
    new RateLimiterRedis({ ...limit, storeClient: nodeRedis, useRedisPackage: true }),
  ];
  const sharedPoints: number[] = [];
  let holdings = 0;

  const visit = async (user: number, round: number): Promise<void> => {
    const session = { cookie: { originalMaxAge: null }, round } as SessionData;
    await sessions.set(`user:${user}`, session);
    await sessions.touch(`user:${user}`, session);
    expect(await sessions.get(`user:${user}`)).toEqual(session);
  };
  const consume = async (user: number, round: number): Promise<void> => {
    const limiter = limiters[user % 2]!;
    expect(await limiter.consume(`user:${user}`)).toMatchObject({ consumedPoints: round });
    sharedPoints.push((await limiter.consume('all')).consumedPoints);
  };
  const hold = async (): Promise<void> => {
    const lock = await (await redlock.lock('lock:total', 600_000)).extend(600_000);
    await ioredis.set('total', Number(await ioredis.get('total')) + 1);
    holdings += 1;
    await lock.unlock();
  };
  const tasks = [...range(8).map(() => visit), ...range(8).map(() => consume), hold, hold];
  const state = { isOver: false, rounds: tasks.map(() => 0) };
  const work = Promise.all(
    tasks.map(async (task, user) => {
      while (!state.isOver) await task(user, (state.rounds[user]! += 1));
    }),
  );
  const advance = async (): Promise<void> => {
    const from = [...state.rounds];
    const haveAdvanced = () => state.isOver || state.rounds.every((round, user) => round >= from[user]! + 3);
    await Promise.race([work, eventually('all of them advance', haveAdvanced)]);
  };
  stage.atEnd(() => (state.isOver = true));

  await advance();
  await nodes[0]!.kill();
  await advance();
  state.isOver = true;
  await work;

  expect(sharedPoints.sort((one, other) => one - other)).toEqual(sharedPoints.map((_, index) => index + 1));
  expect(await ioredis.get('total')).toBe(String(holdings));
});
