/** Jobs whose handlers throw a `RateLimitError` again and again. The clock jumps, so that a day passes quickly. */
import { afterEach, expect, it } from '@jest/globals';
import { open } from '@kv/storage';
import { ticking } from '@kv/testing';

import { type Job, Queue, RateLimitError } from '../src/index.js';
import { until } from './embedded.js';
import { virtualStore } from './virtual-store.js';

const hourMs = 3_600_000;
const quiet = { onError: () => undefined };

const stores: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const store of stores.splice(0)) await store.close();
});

/** Opens a queue whose timers fire within milliseconds, so that it soon notices a jump of its clock. */
async function jumpingQueue() {
  let aheadMs = 0;
  const clock = {
    ...ticking.clock,
    monotonicMs: () => ticking.clock.monotonicMs(),
    nowMs: () => ticking.clock.nowMs() + aheadMs,
  };
  const after = (ms: number, callback: () => void) => ticking.timers.after(Math.min(ms, 5), callback);
  const store = await open(':memory:', {}, { clock, timers: ticking.timers });
  const queue = new Queue<number>(store, 'mail', { clock, timers: { ...ticking.timers, after } });
  stores.push(store);
  return { queue, clock, jump: (ms: number) => void (aheadMs += ms) };
}

it.each([
  ['a plain job', undefined, [1, 0]],
  ['a job of a group', 'many', [1, 0]],
  ['a job of an ordered group', 'ordered', [0, 1]],
])('lets %s wait ever longer, and buries it after a day', async (_, group, order) => {
  const { queue, clock, jump } = await jumpingQueue();
  await queue.addMany([0, 1].map((data) => ({ data, id: String(data), group })));
  const [refused, ended, errors] = [[] as (Job & { atMs: number })[], [] as unknown[], [] as string[]];
  queue.work(
    (data, job) => {
      if (data === 1) return ended.push(data);
      refused.push({ ...job, atMs: clock.nowMs() });
      throw new RateLimitError(0);
    },
    {
      attempts: 1,
      groupConcurrency: (name) => (name === 'ordered' ? 1 : 5),
      onDead: ({ data }) => ended.includes(data) || ended.push(data),
      onError: (error) => errors.push((error as Error).message),
    },
  );
  const delaysMs = [];
  for (let count = 3; ; count += 1) {
    await until(async () => refused.length >= count && (await queue.get('0'))?.state !== 'running');
    const waiting = (await Array.fromAsync(queue.jobs({ state: 'delayed' })))[0];
    if (waiting === undefined) break;
    if (group !== 'ordered') await until(() => ended.length === 1);
    delaysMs.push(waiting.dueAtMs - refused.at(-1)!.atMs);
    jump(waiting.dueAtMs - clock.nowMs());
  }
  await until(() => ended.length === 2);

  expect(ended).toEqual(order);
  for (const [round, ms] of delaysMs.entries()) {
    expect(Math.round(ms / 1_000)).toBeGreaterThanOrEqual(Math.min(2 ** round, 3_600));
    expect(Math.floor(ms / 1_000)).toBeLessThanOrEqual(Math.min(1.25 * 2 ** round, 3_600));
  }
  expect(Math.floor((refused.at(-1)!.atMs - refused[0]!.atMs) / hourMs)).toBe(24);
  expect(refused).toMatchObject(refused.map((__, refusals) => ({ attempt: 1, refusals })));
  expect(errors).toEqual([
    'the job was refused 3 times in a row, and now waits by itself',
    `the job was refused ${refused.length} times in a row, and is dead`,
  ]);
  expect(await Array.fromAsync(queue.dead())).toMatchObject([
    { id: '0', error: expect.stringContaining('RateLimitError') },
  ]);
});

it('buries no job before its tenth refusal, however long ago the first one was', async () => {
  const { queue, jump } = await jumpingQueue();
  await queue.add(0, { id: '0' });
  let refusals = 0;
  queue.work(() => Promise.reject(((refusals += 1), new RateLimitError(0))), quiet);
  await until(async () => {
    if ((await queue.get('0'))?.state === 'delayed') jump(48 * hourMs);
    return (await queue.stats()).dead === 1;
  });
  expect(refusals).toBe(10);
});

it('counts the refusals anew after an attempt has failed', async () => {
  const { queue } = await jumpingQueue();
  await queue.add(0);
  const seen: string[] = [];
  queue.work(
    (_, { attempt, refusals }) => {
      if (seen.push(`${attempt}.${refusals}`) < 5)
        throw refusals === 2 ? new Error('down') : new RateLimitError(0);
    },
    { ...quiet, backoffMs: () => 0 },
  );
  await until(() => seen.length === 5);
  expect(seen).toEqual(['1.0', '1.1', '1.2', '2.0', '2.1']);
});

it('keeps every wait, and every job with its attempt, while a provider refuses all jobs for an hour', async () => {
  const { queue, clock, jump } = await jumpingQueue();
  await queue.addMany([0, 1, 2, 3, 4].map((data) => ({ data })));
  const [refusedMs, attempts] = [[] as number[], [] as number[]];
  const endMs = clock.nowMs() + hourMs;
  queue.work(
    (_, { attempt }) => {
      if (clock.nowMs() >= endMs) return attempts.push(attempt);
      refusedMs.push(clock.nowMs());
      throw new RateLimitError(60_000);
    },
    { ...quiet, attempts: 1 },
  );
  await until(async () => {
    if ((await queue.counts()).running === 0) jump(30_000);
    return attempts.length === 5;
  });
  expect(attempts).toEqual([1, 1, 1, 1, 1]);
  expect(refusedMs.length).toBeGreaterThan(15);
  expect(refusedMs.filter((ms, index) => ms - (refusedMs[index - 1] ?? 0) < 60_000)).toEqual([]);
});

it.each([undefined, 'acme'])(
  'keeps to the waits of a provider that allows a few jobs again after it has refused all (group %s)',
  async (group) => {
    await using store = await virtualStore();
    const queue = store.newQueue();
    await store.run(queue.addMany(Array.from({ length: 30 }, (_, data) => ({ data, group }))));
    let [requests, allowed] = [0, 0];
    queue.work(() => {
      requests += 1;
      if ((allowed -= 1) < 0) throw new RateLimitError(1_000, { group });
    }, quiet);
    while (requests < 95) await store.pass(100);
    await store.run(queue.pause());
    await store.pass(10_000);
    [requests, allowed] = [0, 2];
    await store.run(queue.resume());
    await store.pass(900);
    // Each of the two successes lets the worker skip one wait.
    expect(requests).toBe(5);
  },
);

it('spreads the jobs that were refused together over a quarter of their delay', async () => {
  await using store = await virtualStore();
  const queue = store.newQueue();
  await store.run(queue.addMany(Array.from({ length: 20 }, (_, data) => ({ data }))));
  queue.work(() => store.sleep(100).then(() => Promise.reject(new RateLimitError(7_000))), {
    ...quiet,
    concurrency: 20,
  });
  await store.pass(16_000);
  const listing = Array.fromAsync(queue.jobs({ state: 'delayed' }), ({ dueAtMs }) => dueAtMs);
  await store.run(listing);
  const duesMs = await listing;
  expect(duesMs).toHaveLength(20);
  expect(Math.ceil((Math.max(...duesMs) - Math.min(...duesMs)) / 1_000)).toBe(2);
});

it('keeps a refused run of a repeating job when its schedule changes', async () => {
  const { queue, jump } = await jumpingQueue();
  await queue.repeat('report', { cron: '0 * * * *' }, 0);
  jump(hourMs);
  let refusals = 0;
  const worker = queue.work(() => Promise.reject(((refusals += 1), new RateLimitError(hourMs))), quiet);
  await until(async () => {
    if (refusals < 3) await queue.resume();
    return refusals === 3 && (await queue.get('report'))?.state === 'delayed';
  });
  await worker.close();
  await queue.repeat('report', { cron: '0 0 1 1 *' }, 1);
  expect(await Array.fromAsync(queue.jobs())).toMatchObject([{ data: 0 }]);
});
