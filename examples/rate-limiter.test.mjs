import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { testCluster } from '@kv/simulator';

import { createRateLimiter } from './rate-limiter.mjs';

const limit = 10;
const windowMs = 60_000;

let cluster;

beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
});

afterAll(() => cluster.stop());

const limiterAt = (nowMs) => createRateLimiter(cluster.client(), { limit, windowMs, nowMs });

/** Spreads concurrent requests over the limiters, and returns how many were allowed. */
async function burst(limiters, user, requests) {
  const answers = Array.from({ length: requests }, (_, index) => limiters[index % limiters.length](user));
  return (await Promise.all(answers)).filter(Boolean).length;
}

it('allows each user just the limit in a burst at several processes', async () => {
  const limiters = [1, 2, 3].map(() => limiterAt(() => 0));
  expect(await burst(limiters, 'ada', 60)).toBe(limit);
  expect(await burst(limiters, 'grace', 60)).toBe(limit);
});

it('refuses for a whole window after a burst at the end of a minute, and allows a tenth later', async () => {
  let nowMs = 59_999;
  const limiters = [limiterAt(() => nowMs)];
  expect(await burst(limiters, 'late', limit)).toBe(limit);
  for (nowMs of [60_000, 90_000, 119_999]) expect(await burst(limiters, 'late', limit)).toBe(0);
  nowMs = 59_999 + 1.1 * windowMs;
  expect(await burst(limiters, 'late', 2 * limit)).toBe(limit);
});

it('keeps the limit between processes whose clocks are in neighbouring slices', async () => {
  const [behind, ahead] = [limiterAt(() => 5_999), limiterAt(() => 6_000)];
  expect(await burst([behind, ahead], 'racing', 40)).toBeLessThanOrEqual(limit);
  expect([await ahead('skewed', limit), await behind('skewed')]).toEqual([true, false]);
});

it('counts the cost of an allowed request, and nothing for a refused one', async () => {
  const isAllowed = limiterAt(() => 0);
  const answers = [];
  for (const cost of [11, 7, 4, 3, 1, 0]) answers.push(await isAllowed('costly', cost));
  expect(answers).toEqual([false, true, false, true, false, true]);
});

it.each([-1, 0.5, NaN, '1'])('rejects the cost %p', async (cost) => {
  await expect(limiterAt(() => 0)('wrong', cost)).rejects.toThrow('the cost must be a whole number');
});

it('keeps its counters for the window, and leaves none behind', async () => {
  const client = cluster.client();
  const isAllowed = limiterAt(() => cluster.clock.nowMs());
  await isAllowed('brief', limit);
  await cluster.advanceTime(windowMs - 5_000);
  expect(await isAllowed('brief')).toBe(false);
  await cluster.advanceTime(3 * windowMs);
  expect(await Array.fromAsync(client.keys({ prefix: 'rate:' }))).toEqual([]);
});

it('keeps the limit when a node dies', async () => {
  const limiters = [1, 2].map(() => limiterAt(() => 0));
  expect(await burst(limiters, 'unlucky', 4)).toBe(4);
  const allowed = burst(limiters, 'unlucky', 20);
  cluster.nodes[0].kill();
  expect(await allowed).toBe(limit - 4);
});
