import { once } from 'node:events';

import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { open } from '@kv/storage';
import { ticking } from '@kv/testing';
import { z } from 'zod';

import { type Job, Queue, RateLimitError } from '../src/index.js';
import { embeddedQueue, sleep, until } from './embedded.js';

const quiet = { onError: () => undefined };
const keepResultMs = 60_000;

it.each([undefined, 'a'])(
  'shows the state, the progress and the result of a job in the group %s',
  async (group) => {
    const { queue, store } = await embeddedQueue<number>();
    await queue.add(1, { id: 'later', group, delayMs: 1e9 });
    await queue.add(20, { id: 'a', group, keepResultMs });
    expect([await queue.get('a'), await queue.get('later'), await queue.get('b')]).toEqual([
      { state: 'waiting', attempt: 0 },
      { state: 'delayed', attempt: 0 },
      undefined,
    ]);
    const { promise: mayEnd, resolve } = Promise.withResolvers();
    const result = queue.result('a');
    queue.work(async (data, job) => {
      for (let step = 1; step <= 1_000; step += 1) void job.progress({ step });
      await mayEnd;
      return { sum: data + 1 };
    });
    await until(async () => (await queue.get('a'))?.progress);
    expect(await queue.get('a')).toEqual({ state: 'running', attempt: 1, progress: { step: 1_000 } });
    expect(await Array.fromAsync(queue.jobs({ group, state: 'running' }))).toMatchObject([
      { id: 'a', group, data: 20, progress: { step: 1_000 } },
    ]);
    resolve(undefined);
    expect([await result, await queue.result('a')]).toEqual([{ sum: 21 }, { sum: 21 }]);
    expect(await queue.get('a')).toEqual({ state: 'done', attempt: 1, result: { sum: 21 } });
    expect(await queue.add(1, { id: 'a' })).toBe(false);
    await until(() => [...store.keys({ prefix: 'queue:mail:progress:' })].length === 0);
  },
);

it('forgets a result after keepResultMs, and frees its id', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(1, { id: 'a', keepResultMs: 30 });
  queue.work(() => 7);
  await until(async () => (await queue.get('a')) === undefined);
  expect(await queue.add(1, { id: 'a' })).toBe(true);
});

it('keeps what the function of complete returns, with the type and the check of resultSchema', async () => {
  const { store, ports } = await embeddedQueue();
  const queue = new Queue(store, 'sums', {
    ...ports,
    schema: z.number(),
    resultSchema: z.object({ sum: z.number() }),
  });
  await queue.add(1, { id: 'a', keepResultMs });
  queue.work((data, job) => job.complete(() => ({ sum: data + 1 })));
  const { sum }: { sum: number } = await queue.result('a');
  expect(sum).toBe(2);
  // @ts-expect-error A handler must return the queue's type of result.
  await queue.work(() => 'text').close();
});

it.each([
  ['is no JSON', () => 1n, 'bigint'],
  ['is too large', () => 'x'.repeat(2 ** 20), "the job's result has 1048578 bytes"],
  ['comes from complete', (job: Job) => job.complete(() => new Map()), 'Map'],
])('reports a result that %s, and does not run the job again', async (_, resultOf, cause) => {
  const { queue } = await embeddedQueue();
  await queue.addMany([
    { data: 1, id: 'not kept' },
    { data: 1, id: 'kept', keepResultMs },
  ]);
  const [runs, errors]: [string[], unknown[]] = [[], []];
  queue.work((_, job) => (runs.push(job.id), resultOf(job)), {
    backoffMs: () => 0,
    onError: (error, job) => errors.push([job?.id, String(error)]),
  });
  await expect(queue.result('kept')).rejects.toMatchObject({
    reason: 'not-kept',
    message: expect.stringContaining(cause),
  });
  expect(await queue.get('kept')).toMatchObject({ state: 'done', error: expect.stringContaining(cause) });
  await until(() => errors.length > 0);
  expect([runs, errors]).toEqual([['not kept', 'kept'], [['kept', expect.stringContaining(cause)]]]);
});

it('says why a job has no result', async () => {
  const { queue } = await embeddedQueue();
  const later = { delayMs: 1e9, keepResultMs };
  await queue.addMany([
    { data: 1, id: 'dead', keepResultMs },
    { data: 1, id: 'cancelled', ...later },
    { data: 1, id: 'slow', ...later },
  ]);
  await queue.add(1, { id: 'plain', delayMs: 1e9 });
  const controller = new AbortController();
  const results = ['dead', 'cancelled', 'unknown', 'plain'].map((id) => queue.result(id));
  const settled = Promise.allSettled([...results, queue.result('slow', { signal: controller.signal })]);
  queue.work(() => Promise.reject(new Error('no luck')), { ...quiet, attempts: 1 });
  await sleep(20);
  await queue.cancel('cancelled');
  controller.abort(new Error('enough'));
  expect((await settled).map((each) => (each as { reason?: unknown }).reason)).toMatchObject([
    { name: 'JobResultError', reason: 'dead', message: expect.stringContaining('no luck') },
    { reason: 'missing' },
    { reason: 'missing' },
    { reason: 'not-kept' },
    { message: 'enough' },
  ]);
});

it('frees the id of a dead job whose error is kept, and forgets that error with the job', async () => {
  const { queue } = await embeddedQueue();
  await queue.addMany(['a', 'b', 'c'].map((id) => ({ data: 1, id, keepResultMs })));
  const worker = queue.work(() => Promise.reject(new Error('no luck')), { ...quiet, attempts: 1 });
  await until(async () => (await queue.stats()).dead === 3);
  await worker.close();
  expect(await queue.get('a')).toMatchObject({
    state: 'dead',
    attempt: 1,
    error: expect.stringContaining('no luck'),
  });
  const keys = Object.fromEntries(await Array.fromAsync(queue.dead(), ({ id, key }) => [id, key]));
  expect([
    await queue.add(2, { id: 'a' }),
    await queue.retryDead(keys['b']!),
    await queue.removeDead(keys['c']!),
  ]).toEqual([true, true, true]);
  queue.work(() => 'mended');
  expect([await queue.result('b'), await queue.get('c')]).toEqual(['mended', undefined]);
});

it('refuses a wrong progress, and reports it if nobody awaits it', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(1, { id: 'a', keepResultMs });
  const errors: unknown[] = [];
  const handler = (_: unknown, job: Job) => {
    void job.progress(Number.NaN);
    return job.progress('x'.repeat(20_000)).catch(String);
  };
  queue.work(handler, { onError: (error) => errors.push(String(error)) });
  expect(await queue.result('a')).toContain("the job's progress has 20002 bytes, 16384 are allowed");
  await until(() => errors.length > 0);
  expect(errors).toEqual([expect.stringContaining('NaN')]);
});

it.each([undefined, 'a'])(
  'aborts a cancelled job of the group %s long before its lease is extended',
  async (group) => {
    const { queue } = await embeddedQueue();
    await queue.add(1, { id: 'a', group });
    const signals: AbortSignal[] = [];
    queue.work((_, { signal }) => signals.push(signal) && once(signal, 'abort'), { ...quiet, leaseMs: 1e9 });
    await until(() => signals.length === 1);
    await queue.cancel('a');
    await until(() => signals[0]!.aborted);
    expect(String(signals[0]!.reason)).toContain('the job was cancelled');
  },
);

it('stores the writes of onDead with the death, or leaves them out if it throws', async () => {
  const { queue, store } = await embeddedQueue<string>();
  await queue.addMany(['good', 'bad'].map((id) => ({ data: id, id, group: 'a' })));
  const errors: unknown[] = [];
  queue.work(() => Promise.reject(new Error('no luck')), {
    attempts: 1,
    onError: (error) => errors.push((error as Error).message),
    onDead({ id, group, data, attempt, error }, tx) {
      tx.put(`failed:${id}`, [group, data, attempt, error.split('\n')[0]].join());
      if (id === 'bad') throw new Error('onDead fails');
    },
  });
  await until(async () => (await queue.stats()).dead === 2);
  expect([...store.entries({ prefix: 'failed:' })]).toEqual([['failed:good', 'a,good,1,Error: no luck']]);
  expect(errors.filter((message) => message === 'onDead fails')).toHaveLength(1);
});

it.each([undefined, 'a'])(
  'keeps the error of a job of the group %s while onDead times out',
  async (group) => {
    const { queue } = await embeddedQueue<number>();
    await queue.add(1, { id: 'a', group });
    const given = new Set<string>();
    let timesOut = true;
    queue.work(() => Promise.reject(new Error('no luck')), {
      ...quiet,
      attempts: 1,
      leaseMs: 2_000,
      onDead({ error }) {
        given.add(error.split('\n')[0]!);
        if (timesOut) throw new KvError('timeout', 'the key is busy');
      },
    });
    await until(async () => (await queue.get('a'))?.state === 'dead');
    expect(await queue.get('a')).toMatchObject({ error: expect.stringContaining('no luck') });
    expect(await Array.fromAsync(queue.dead())).toMatchObject([
      { error: expect.stringContaining('no luck') },
    ]);
    timesOut = false;
    await until(async () => (await queue.stats()).dead === 1);
    expect(await Array.fromAsync(queue.dead())).toMatchObject([
      { error: expect.stringContaining('no luck') },
    ]);
    expect([...given]).toEqual(['Error: no luck']);
  },
);

it('stores the writes of an onDead that takes longer than the timeout of the store', async () => {
  const speed = 10;
  const originMs = ticking.clock.nowMs();
  const monotonicMs = () => speed * (ticking.clock.nowMs() - originMs);
  const ports = {
    clock: { monotonicMs, nowMs: () => Math.floor(originMs + monotonicMs()) },
    timers: {
      ...ticking.timers,
      after: (ms: number, callback: () => void) => ticking.timers.after(ms / speed, callback),
    },
  };
  await using store = await open(':memory:', {}, ports);
  const queue = new Queue(store, 'mail', ports);
  await queue.add(1);
  queue.work(() => Promise.reject(new Error('no luck')), {
    ...quiet,
    attempts: 1,
    async onDead(_, tx) {
      await sleep(6_000 / speed);
      tx.put('failed', 'yes');
    },
  });
  await until(async () => (await queue.counts()).dead === 1);
  expect(store.get('failed')).toBe('yes');
});

it('starts no job during a pause, also on a new worker, and shows that in stats', async () => {
  const { queue } = await embeddedQueue<number>();
  expect(await queue.stats()).toEqual({
    isPaused: false,
    pausedGroups: [],
    rateLimitedMs: 0,
    hasDueJobs: false,
    oldestWaitMs: 0,
    dead: 0,
    workers: [],
  });
  await queue.pause();
  await queue.add(1, { group: 'a', delayMs: 1e9 });
  expect(await queue.stats()).toMatchObject({ isPaused: true, hasDueJobs: false });
  await queue.add(2, { group: 'b' });
  expect(await queue.stats()).toMatchObject({ hasDueJobs: true });
  await queue.add(3);
  const started: number[] = [];
  queue.work((data) => (started.push(data) === 1 ? Promise.reject(new Error('once')) : undefined), {
    ...quiet,
    attempts: 1,
  });
  await sleep(50);
  expect(started).toEqual([]);
  await queue.resume();
  await until(async () => (await queue.stats()).workers[0]?.succeeded === 1);
  expect(await queue.stats()).toMatchObject({
    isPaused: false,
    hasDueJobs: false,
    dead: 1,
    workers: [{ running: 0, failed: 1 }],
  });
});

it.each([undefined, 'a'])(
  'keeps the place and the attempt of a job of the group %s after a RateLimitError',
  async (group) => {
    const { queue } = await embeddedQueue<number>();
    await queue.addMany([0, 1, 2].map((data) => ({ data, group })));
    const started: string[] = [];
    queue.work((data, { attempt }) => {
      const count = started.push(`${data}.${attempt}`);
      if (count === 2 || count === 3) throw new RateLimitError(count === 2 ? 0 : 1e9);
    });
    await until(async () => (await queue.stats()).rateLimitedMs > 1e8);
    await sleep(30);
    expect(started).toEqual(['0.1', '1.1', '1.1']);
    await queue.resume();
    await until(() => started.length === 5);
    expect(started.slice(3)).toEqual(['1.1', '2.1']);
  },
);

it.each([Number.NaN, -1, '20', undefined])('refuses a RateLimitError with the delay %s', (delayMs) => {
  expect(() => new RateLimitError(delayMs as number)).toThrow('the delay of a RateLimitError');
});

it('lists repeating jobs, and moves one into a group', async () => {
  const { queue } = await embeddedQueue<string>();
  await queue.add('other', { id: 'other', delayMs: 1e9 });
  await queue.repeat('yearly', { cron: '0 0 1 1 *', timeZone: 'Europe/Berlin' }, 'old');
  const [before] = await Array.fromAsync(queue.schedules());
  expect(before).toMatchObject({
    id: 'yearly',
    cron: '0 0 1 1 *',
    timeZone: 'Europe/Berlin',
    data: 'old',
    priority: 0,
  });
  await queue.repeat('yearly', { cron: '0 0 1 1 *', timeZone: 'Europe/Berlin' }, 'old', {
    group: 'a',
    priority: 2,
  });
  expect(await Array.fromAsync(queue.schedules())).toEqual([{ ...before, group: 'a', priority: 2 }]);
  expect(await Array.fromAsync(queue.jobs({ state: 'delayed' }), ({ id, group }) => [id, group])).toEqual([
    ['other', undefined],
    ['yearly', 'a'],
  ]);
  await expect(queue.jobs({ state: 'done' as never }).next()).rejects.toThrow('state: one of waiting');
});

it('runs a repeating job in its group each time', async () => {
  const { queue } = await embeddedQueue<string>();
  await queue.repeat('tick', { cron: '* * * * * *' }, 'now', { group: 'a' });
  const groups: unknown[] = [];
  queue.work((_, { group }) => groups.push(group), { groupConcurrency: 1 });
  await until(() => groups.length === 2);
  expect(groups).toEqual(['a', 'a']);
});

it('finds a due job behind many groups with delayed jobs, if there is no worker', async () => {
  const { queue } = await embeddedQueue();
  const delayed = (group: number) =>
    Array.from({ length: 512 }, () => ({ data: 0, group: `${group}`, delayMs: 1e9 }));
  await queue.addMany(Array.from({ length: 21 }, (_, group) => delayed(group)).flat());
  expect(await queue.stats()).toMatchObject({ hasDueJobs: false });
  await queue.add(0, { group: 'last' });
  expect(await queue.stats()).toMatchObject({ hasDueJobs: true });
});

it('lists an ordered job that waits for its retry with the time of that retry', async () => {
  const { queue, ports } = await embeddedQueue();
  await queue.add(0, { id: 'a', group: 'a' });
  queue.work(() => Promise.reject(new Error('down')), {
    ...quiet,
    groupConcurrency: 1,
    backoffMs: () => 1e9,
  });
  await until(async () => (await queue.get('a'))?.state === 'delayed');
  const [job] = await Array.fromAsync(queue.jobs());
  expect(job!.dueAtMs).toBeGreaterThan(ports.clock.nowMs() + 1e8);
});

it('keeps a result for a keepIdMs that is longer than keepResultMs', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(0, { id: 'a', keepResultMs: 1, keepIdMs: 1e9 });
  queue.work(() => 'kept');
  await queue.result('a');
  await sleep(10);
  expect(await queue.get('a')).toMatchObject({ state: 'done', result: 'kept' });
});
