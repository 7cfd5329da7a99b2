import { once } from 'node:events';

import { expect, it } from '@jest/globals';
import { z } from 'zod';

import { Queue } from '../src/index.js';
import { encodeState, keyOf } from '../src/stored/layout.js';
import { embeddedQueue, sleep, until } from './embedded.js';

const quickRetries = { attempts: 3, backoffMs: () => 0, onError: () => undefined };
const deadOf = (queue: Pick<Queue, 'dead'>) => Array.fromAsync(queue.dead());

it('runs as many jobs at once as its concurrency allows, and leaves no key', async () => {
  const { queue, store } = await embeddedQueue<number>();
  await queue.addMany(Array.from({ length: 20 }, (_, data) => ({ data })));
  const started: number[] = [];
  const inside = { now: 0, most: 0 };
  {
    await using stack = new AsyncDisposableStack();
    const worker = queue.work(
      async (data) => {
        started.push(data);
        inside.most = Math.max(inside.most, (inside.now += 1));
        await sleep(10);
        inside.now -= 1;
      },
      { concurrency: 3 },
    );
    stack.use(worker);
    await until(() => started.length === 20);
  }
  expect([new Set(started).size, inside, [...store.keys()]]).toEqual([20, { now: 0, most: 3 }, []]);
});

it('retries a failing job with its original data, and keeps it as a dead job that can be retried', async () => {
  const { queue } = await embeddedQueue<{ items: number[] }>();
  const seen: unknown[] = [];
  const errors: unknown[] = [];
  await queue.add({ items: [1] }, { id: 'a' });
  queue.work(
    ({ items }, { attempt }) => {
      if (seen.push([attempt, items.pop()]) <= 3)
        throw new Error(`attempt ${attempt}`, { cause: 'no route' });
    },
    { ...quickRetries, onError: (error, job) => errors.push([(error as Error).message, job?.id]) },
  );
  await until(async () => (await queue.counts()).dead === 1);
  const [dead] = await deadOf(queue);
  expect(dead).toMatchObject({
    id: 'a',
    data: { items: [1] },
    attempt: 3,
    error: expect.stringMatching(/attempt 3.*caused by no route/s),
  });
  expect(errors).toEqual([1, 2, 3].map((attempt) => [`attempt ${attempt}`, 'a']));
  expect([await queue.retryDead(dead!.key), await queue.retryDead(dead!.key)]).toEqual([true, false]);
  await until(() => seen.length === 4);
  expect(seen).toEqual([1, 2, 3, 1].map((attempt) => [attempt, 1]));
});

it('makes a job dead at once if backoffMs returns undefined, and removes it on request', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(undefined);
  queue.work(() => Promise.reject(new Error('hopeless')), { ...quickRetries, backoffMs: () => undefined });
  await until(async () => (await queue.counts()).dead === 1);
  const { key, attempt } = (await deadOf(queue))[0]!;
  expect([attempt, await queue.removeDead(key), await queue.removeDead(key)]).toEqual([1, true, false]);
});

it('knows a dead job for its keepIdMs, although its id is free, and forgets it when it is removed', async () => {
  const { queue } = await embeddedQueue<number>();
  await queue.addMany(['reused', 'removed'].map((id) => ({ data: 0, id, keepIdMs: 1e9 })));
  const worker = queue.work(() => Promise.reject(new Error('no route')), quickRetries);
  await until(async () => (await queue.stats()).dead === 2);
  await worker.close();
  const status = { state: 'dead', attempt: 3, error: expect.stringContaining('no route') };
  expect([await queue.get('reused'), await queue.get('removed')]).toMatchObject([status, status]);
  expect(await queue.add(1, { id: 'reused' })).toBe(true);
  for (const { key } of await deadOf(queue)) await queue.removeDead(key);
  expect([(await queue.get('reused'))?.state, await queue.get('removed')]).toEqual(['waiting', undefined]);
});

it('keeps the state of a dead job beside onDead, unless that adds a job under its id', async () => {
  const { queue } = await embeddedQueue<number>();
  await queue.addMany(['a', 'b'].map((id) => ({ data: 0, id, keepIdMs: 1e9 })));
  queue.work(() => Promise.reject(new Error('no route')), {
    ...quickRetries,
    onDead: ({ id }, tx) => id === 'a' && queue.in(tx).add(1, { id: 'a', delayMs: 1e9 }),
  });
  await until(async () => (await queue.stats()).dead === 2);
  expect([await queue.get('a'), await queue.get('b')]).toMatchObject([
    { state: 'delayed' },
    { state: 'dead' },
  ]);
});

it('retries a job that does not fit the schema like any other, and runs the next', async () => {
  const { queue, store, ports } = await embeddedQueue();
  await queue.addMany([{ data: { to: 7 } }, { data: { to: 'ada' } }]);
  const schema = z.object({ to: z.string(), copies: z.number().default(1) });
  const seen: unknown[] = [];
  new Queue(store, 'mail', { ...ports, schema }).work((mail) => seen.push(mail), quickRetries);
  await until(async () => seen.length === 1 && (await queue.counts()).dead === 1);
  expect(seen).toEqual([{ to: 'ada', copies: 1 }]);
  expect(await deadOf(queue)).toMatchObject([
    { data: { to: 7 }, attempt: 3, error: expect.stringContaining('value.to') },
  ]);
});

it('keeps the real error of a job that has failed more often than a lowered attempts allows', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(0);
  const fail = () => Promise.reject(new Error('no route'));
  let failures = 0;
  const first = queue.work(fail, { ...quickRetries, attempts: 1_000, onError: () => (failures += 1) });
  await until(() => failures >= 2);
  await first.close();
  queue.work(fail, { ...quickRetries, attempts: 1 });
  await until(async () => (await queue.counts()).dead === 1);
  expect(await deadOf(queue)).toMatchObject([
    { attempt: failures + 1, error: expect.stringContaining('no route') },
  ]);
});

it.each([
  [1, 10, 3],
  [8, 10, 3],
  [9, 10, 1],
  [1, 2, 1],
])(
  'after their first holder was lost in attempt %i of %i, runs jobs %i at a time',
  async (attempt, attempts, most) => {
    const { queue, store } = await embeddedQueue();
    const lost = JSON.stringify({ state: encodeState({ attempt, untilMs: 1, holder: 'dead' }) });
    for (const name of ['a', 'b', 'c']) await store.put(`queue:mail:job:${keyOf(1, name)}`, lost);
    const inside = { now: 0, most: 0, ended: 0 };
    const handle = async () => {
      inside.most = Math.max(inside.most, (inside.now += 1));
      await sleep(20);
      inside.now -= 1;
      inside.ended += 1;
    };
    queue.work(handle, { concurrency: 3, attempts });
    await until(() => inside.ended === 3);
    expect(inside.most).toBe(most);
  },
);

it('fails an attempt at timeoutMs and goes on, although its handler never ends', async () => {
  const { queue } = await embeddedQueue();
  const signals: AbortSignal[] = [];
  await queue.add(0);
  queue.work((_, { signal }) => new Promise(() => signals.push(signal)), { ...quickRetries, timeoutMs: 20 });
  await until(async () => (await queue.counts()).dead === 1);
  expect(signals).toMatchObject([1, 2, 3].map(() => ({ reason: { code: 'timeout' } })));
});

it('close waits for running jobs, and after its timeout hands them back without using an attempt', async () => {
  const { queue } = await embeddedQueue<string>();
  await queue.addMany(['short', 'endless', 'next'].map((data) => ({ data })));
  const ended: string[] = [];
  const first = queue.work(
    async (data, { signal }) => {
      await (data === 'short' ? sleep(100) : once(signal, 'abort'));
      ended.push(data);
    },
    { concurrency: 2, attempts: 1 },
  );
  await until(async () => (await queue.counts()).running === 2);
  await first.close({ timeoutMs: 300 });
  expect(ended).toEqual(['short', 'endless']);
  const later: string[] = [];
  queue.work((data, { attempt }) => later.push(`${data} ${attempt}`), { attempts: 1 });
  await until(() => later.length === 2);
  expect(later).toEqual(['endless 1', 'next 1']);
});
