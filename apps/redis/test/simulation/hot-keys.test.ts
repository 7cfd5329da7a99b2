/** Connections at two gateways that count their requests on the same few keys. All times are virtual. */
import { beforeAll, expect, jest, test } from '@jest/globals';
import { simulateDrawn as simulate, type Surroundings } from '@kv/simulator';

import { LuaLoader } from '../../src/lua/lua.js';
import type { Word } from '../raw-client.js';
import { startSimulatedGateway } from './simulated-gateway.js';

const requestsPerSecond = 300;
const loadMs = 3_000;
const tenantCount = 20;
const script = `
  local hits = redis.call('incr', KEYS[1])
  if hits == 1 then redis.call('expire', KEYS[1], 60) end
  return hits`;

type Limiter = (key: string) => Word[][];

const limiters: [string, Limiter][] = [
  ['INCR', (key) => [['INCR', key]]],
  ['a script', (key) => [['EVAL', script, 1, key]]],
  ['a transaction', (key) => [['MULTI'], ['SET', key, 0, 'EX', 60, 'NX'], ['INCR', key], ['EXEC']]],
];

// Lua is loaded from a real file, and virtual time would run on meanwhile.
beforeAll(async () => {
  const lua = await new LuaLoader({ nowMs: () => 0, cpuMs: () => 0 }).get();
  jest.spyOn(LuaLoader.prototype, 'get').mockResolvedValue(lua);
});

test.each(limiters)(
  'a rate limiter that uses %s keeps up, and counts each request once',
  async (_, limiter) => {
    const { result } = await simulate({ seed: 1, scenario: (world) => runRequests(world, limiter) });

    expect(result.errors).toEqual([]);
    expect(result.counted).toBe(result.latenciesMs.length);
    expect(result.latenciesMs[Math.floor(0.99 * result.latenciesMs.length)]).toBeLessThan(1_000);
  },
);

/** Each request counts for a tenant, and then reads and saves a session. A sync takes as long as on a cloud disk. */
async function runRequests(world: Surroundings, limiter: Limiter) {
  const { nodes, nowMs, random, sleep } = world;
  const errors: unknown[] = [];
  // Keys with an expiry need a gateway whose wall clock agrees with that of its client.
  const surroundings = { ...world, nowMs: () => Date.UTC(2026, 0) + nowMs() };
  const start = () => startSimulatedGateway(surroundings, {}, (error) => errors.push(error));
  const connections = [(await start()).connect(), (await start()).connect()];
  for (const node of nodes) node.slowDisk(4);
  for (const connection of connections) await connection.send('SET', 'ready', 1);

  const request = async (): Promise<number> => {
    const beganAtMs = nowMs();
    const connection = random.pick(connections);
    const session = `session:${random.below(5_000)}`;
    const replies = [
      ...(await connection.pipeline(...limiter(`limit:${Math.floor(tenantCount * random.float() ** 2)}`))),
      await connection.send('GET', session),
      await connection.send('SET', session, 'ada', 'EX', 3_600),
    ];
    errors.push(...replies.filter((reply) => reply.startsWith('-')));
    return nowMs() - beganAtMs;
  };
  const requests: Promise<number>[] = [];
  for (const endMs = nowMs() + loadMs; nowMs() < endMs;) {
    requests.push(request());
    await sleep((-Math.log(1 - random.float()) * 1_000) / requestsPerSecond);
  }
  const latenciesMs = (await Promise.all(requests)).sort((one, other) => one - other);

  const reads = Array.from({ length: tenantCount }, (_, tenant) => `INCRBY limit:${tenant} 0`);
  const counts = await connections[0]!.pipeline(...reads);
  return { errors, latenciesMs, counted: counts.reduce((sum, reply) => sum + Number(reply.slice(1)), 0) };
}
