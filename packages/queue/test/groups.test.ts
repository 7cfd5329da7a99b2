import { once } from 'node:events';

import { expect, it } from '@jest/globals';

import { Queue, queueNames } from '../src/index.js';
import { encodeState } from '../src/stored/layout.js';
import { embeddedQueue, sleep, until } from './embedded.js';

const quiet = { onError: () => undefined };
const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const jobsOf = (count: number, options = {}) => range(count).map((data) => ({ data, ...options }));

it('lets two groups and the plain jobs take turns', async () => {
  const { queue } = await embeddedQueue<number>();
  for (const group of ['a', 'b:/ü', undefined]) await queue.addMany(jobsOf(20, { group }));
  const groups: unknown[] = [];
  queue.work((_, { group }) => sleep(3).then(() => groups.push(group)));
  await until(() => groups.length === 60);
  for (const start of [0, 10, 20, 30])
    expect(new Set(groups.slice(start, start + 6))).toEqual(new Set(['a', 'b:/ü', undefined]));
});

it.each([undefined, 1])(
  'starts higher priorities first, with a groupConcurrency of %s',
  async (groupConcurrency) => {
    const { queue } = await embeddedQueue<number>();
    for (const priority of [-100, 0, 100, 7])
      for (const group of [undefined, 'a'])
        await queue.addMany(range(20).map(() => ({ data: priority, priority, group })));
    const started: number[] = [];
    queue.work((priority) => started.push(priority), { groupConcurrency });
    await until(() => started.length === 160);
    expect(started).toEqual(started.toSorted((a, b) => b - a));
  },
);

it("gives a group's only slot to its higher priority, although the worker has free places", async () => {
  const { queue } = await embeddedQueue<number>();
  await queue.addMany(jobsOf(10, { group: 'a' }));
  const started: number[] = [];
  const handler = async (data: number) => {
    started.push(data);
    if (data === 2) await queue.addMany([-1, -2].map((data) => ({ data, group: 'a', priority: 1 })));
    await sleep(5);
  };
  queue.work(handler, { concurrency: 5, groupConcurrency: 1 });
  await until(() => started.length === 12);
  expect(started).toEqual([0, 1, 2, -1, -2, 3, 4, 5, 6, 7, 8, 9]);
});

it('reaches the limit of each group across workers and priorities, never passes it, and leaves no key', async () => {
  const { queue, store } = await embeddedQueue<number>();
  await queue.addMany([
    ...jobsOf(20, { group: '4' }),
    ...jobsOf(20, { group: '4', priority: 1 }),
    ...jobsOf(20, { group: '2' }),
  ]);
  const inside: Record<string, number> = { 2: 0, 4: 0 };
  const most = { ...inside };
  let done = 0;
  const handler = async (_: number, { group = '' }) => {
    most[group] = Math.max(most[group]!, (inside[group]! += 1));
    await until(() => most[group]! >= Number(group));
    await sleep(5);
    inside[group]! -= 1;
    done += 1;
  };
  const workers = range(3).map(() => queue.work(handler, { concurrency: 3, groupConcurrency: Number }));
  await until(() => done === 60 && [...store.keys({ prefix: 'queue:mail:live:' })].length === 0);
  await Promise.all(workers.map((worker) => worker.close()));
  expect([most, [...store.keys()]]).toEqual([{ 2: 2, 4: 4 }, []]);
});

it('holds back an ordered group during a retry, but not behind a delayed or a dead job', async () => {
  const { queue } = await embeddedQueue<number>();
  await queue.add(-1, { group: 'a', delayMs: 1e9 });
  await queue.addMany(jobsOf(5, { group: 'a' }));
  const started: number[] = [];
  const handler = (data: number, { attempt }: { attempt: number }) => {
    started.push(data);
    if ((data === 1 && attempt === 1) || data === 3) throw new Error('refused');
  };
  for (const concurrency of [2, 3])
    queue.work(handler, { ...quiet, concurrency, groupConcurrency: 1, attempts: 2, backoffMs: () => 30 });
  await until(() => started.includes(4));
  expect(started).toEqual([0, 1, 1, 2, 3, 3, 4]);
  const [dead] = await Array.fromAsync(queue.dead());
  expect(dead).toMatchObject({ group: 'a', priority: 0, data: 3 });
  await queue.retryDead(dead!.key);
  await until(async () => (await Array.fromAsync(queue.jobs({ group: 'a', state: 'dead' }))).length === 1);
});

it('goes on with an ordered group once the job that waits for its retry is cancelled', async () => {
  const { queue } = await embeddedQueue<number>();
  await queue.addMany([0, 1].map((data) => ({ data, group: 'a', id: `${data}` })));
  const started: number[] = [];
  const handler = (data: number) =>
    started.push(data) === 1 ? Promise.reject(new Error('refused')) : undefined;
  queue.work(handler, { ...quiet, groupConcurrency: 1, backoffMs: () => 1e9 });
  await until(async () => (await queue.get('0'))?.state === 'delayed');
  await sleep(30);
  expect([started, await queue.cancel('0')]).toEqual([[0], true]);
  await until(() => started.length === 2);
});

it.each([0, 1.5, undefined, Promise.resolve(2)])(
  'reports that groupConcurrency has returned %s, and runs the jobs one by one',
  async (limit) => {
    const { queue } = await embeddedQueue<number>();
    await queue.addMany(jobsOf(3, { group: 'a' }));
    const [events, errors]: [number[], unknown[]] = [[], []];
    const handler = (data: number) => sleep(5).then(() => events.push(data));
    queue.work((data) => (events.push(data), handler(data)), {
      concurrency: 3,
      groupConcurrency: () => limit as number,
      onError: (error) => errors.push(error),
    });
    await until(() => events.length === 6);
    expect(events).toEqual([0, 0, 1, 1, 2, 2]);
    expect(String(errors[0])).toContain('the result of groupConcurrency');
  },
);

it('runs a job alone that has lost its workers, and goes on with its group while a long job is in the way', async () => {
  const { queue, store } = await embeddedQueue<number>();
  await queue.add(0, { priority: 1 });
  await queue.addMany([1, 2].map((data) => ({ data, group: 'a' })));
  const [key] = store.keys({ prefix: 'queue:mail:lane:a:' });
  const state = encodeState({ attempt: 9, untilMs: 1, holder: 'lost' });
  await store.put(key!, JSON.stringify({ state, data: '1' }));
  const { promise: mayEnd, resolve } = Promise.withResolvers();
  const started: number[] = [];
  queue.work((data) => started.push(data) === 1 && mayEnd, { concurrency: 3 });
  await until(() => started.length === 2);
  resolve(undefined);
  await until(() => started.length === 3);
  expect(started).toEqual([0, 2, 1]);
});

it('merges the marks of many adds to one group', async () => {
  const { queue, store } = await embeddedQueue<number>();
  for (const data of range(300)) await queue.add(data, { group: 'a', delayMs: data === 299 ? 200 : 1e9 });
  const started: number[] = [];
  queue.work((data) => started.push(data));
  await until(() => started.length === 1 && [...store.keys({ prefix: 'queue:mail:live:' })].length === 1);
  expect([started, (await queue.counts()).delayed]).toEqual([[299], 299]);
});

it('runs a job of a group whose mark a restore has left out', async () => {
  const { queue, store } = await embeddedQueue<number>();
  await queue.add(7, { group: 'a' });
  await store.clear({ prefix: 'queue:mail:live:' });
  const { promise, resolve } = Promise.withResolvers();
  queue.work(resolve);
  expect(await promise).toBe(7);
});

it('commits the jobs of two queues with the same group in one transaction', async () => {
  const { queue, store, ports } = await embeddedQueue<number>();
  const queues = [queue, new Queue<number>(store, 'other', ports)];
  await store.transaction((tx) =>
    Promise.all(queues.map((each, data) => each.in(tx).add(data, { group: 'a' }))),
  );
  expect([...store.keys()].filter((key) => key.includes(':live:wake:a:'))).toHaveLength(2);
  await new Queue(store, 'paused', ports).pause();
  await store.put('queue:length', '1');
  expect(await Array.fromAsync(queueNames(store))).toEqual(['mail', 'other', 'paused']);
});

it('removes the running, waiting, repeating and dead jobs and the results of one group', async () => {
  const { queue, store } = await embeddedQueue<string>();
  const kept = { group: 'a', keepResultMs: 1e9 };
  await queue.addMany(['good', 'bad', 'long', 'next'].map((id) => ({ data: id, id, ...kept })));
  await queue.addMany(range(300).map(() => ({ data: 'later', group: 'a', priority: -1, delayMs: 1e9 })));
  await queue.repeat('yearly', { cron: '0 0 1 1 *' }, 'later', { group: 'a' });
  await queue.add('later', { group: 'ab', delayMs: 1e9 });
  const signals: AbortSignal[] = [];
  const handler = async (data: string, { signal }: { signal: AbortSignal }) => {
    if (data === 'bad') throw new Error('refused');
    if (data === 'long' && signals.push(signal)) await once(signal, 'abort');
  };
  queue.work(handler, { ...quiet, groupConcurrency: 1, attempts: 1, leaseMs: 1e9 });
  await until(() => signals.length === 1);
  expect(await queue.removeGroup('a')).toBe(304);
  await until(() => signals[0]!.aborted && ![...store.keys()].some((key) => /(lane|wake|slot):a:/.test(key)));
  expect(await Array.fromAsync(queue.jobs(), ({ group }) => group)).toEqual(['ab']);
  expect([...store.keys({ prefix: 'queue:mail:id:' })]).toEqual([]);
});

it('counts the jobs of groups behind a group that has more than the limit', async () => {
  const { queue } = await embeddedQueue<string>();
  const data = 'x'.repeat(5_000);
  await queue.addMany([
    ...range(300).map(() => ({ data, group: 'a' })),
    ...range(100).map(() => ({ data, group: 'a', delayMs: 1e9 })),
  ]);
  await queue.addMany([{ data, group: 'b', priority: 1 }, { data, group: 'c', delayMs: 1e9 }, { data }]);
  const { promise, resolve } = Promise.withResolvers();
  queue.work(() => new Promise(() => resolve(undefined)));
  await promise;
  expect(await queue.counts()).toMatchObject({ waiting: 301, running: 1, delayed: 101 });
  expect(await queue.counts({ limit: 150 })).toMatchObject({ waiting: 150, running: 1, delayed: 101 });
});

it.each([
  [{ group: '' }, 'group: 1 to 200 bytes are needed, not 0'],
  [{ group: 'ü'.repeat(101) }, 'group: 1 to 200 bytes are needed, not 202'],
  [{ group: '\ud800' }, 'group: the text has a lone surrogate'],
  [{ group: 7 }, 'group: a string is needed'],
  [{ priority: 101 }, 'priority: a whole number from -100 to 100 is needed, not 101'],
  [{ priority: 0.5 }, 'priority: a whole number'],
  [{ keepResultMs: 1_000 }, 'keepResultMs: the job needs an id'],
  [{ id: 'a', keepResultMs: 0 }, 'keepResultMs: a whole number from 1'],
])('refuses to add a job with %j', async (options, message) => {
  const { queue, store } = await embeddedQueue();
  await expect(queue.add(1, options as never)).rejects.toThrow(message);
  expect([...store.keys()]).toEqual([]);
});

it.each([
  [{ groupConcurrency: 0 }, 'groupConcurrency: a whole number from 1 to 1000'],
  [{ groupConcurrency: '2' }, 'groupConcurrency: a number is needed'],
  [{ rate: 40 }, 'rate: an object with max and perMs is needed'],
  [{ rate: { max: 40 } }, 'rate.perMs: a number is needed'],
  [{ rate: { max: 40, duration: 1_000 } }, 'duration: there is no such option'],
  [{ onDead: true }, 'onDead: a function is needed'],
])('refuses a worker with %j', async (options, message) => {
  const { queue } = await embeddedQueue();
  expect(() => queue.work(() => undefined, options as never)).toThrow(message);
});

it('runs a job with the longest group in the longest namespace', async () => {
  const { store, ports } = await embeddedQueue();
  const queue = new Queue(store.namespace('n'.repeat(230)), 'mail', ports);
  const group = 'ü'.repeat(100);
  await queue.add(1, { group, priority: -100, id: 'a', keepResultMs: 60_000 });
  queue.work((_, job) => job.group, { groupConcurrency: 1_000 });
  expect(await queue.result('a')).toBe(group);
});
