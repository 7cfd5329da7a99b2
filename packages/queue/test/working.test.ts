import { once } from 'node:events';

import { expect, it } from '@jest/globals';
import { z } from 'zod';

import { Queue } from '../src/index.js';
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

it('makes a stored job that no longer fits its schema dead, and runs the next', async () => {
  const { queue, store, ports } = await embeddedQueue();
  await queue.addMany([{ data: { to: 7 } }, { data: { to: 'ada' } }]);
  const schema = z.object({ to: z.string(), copies: z.number().default(1) });
  const seen: unknown[] = [];
  new Queue(store, 'mail', { ...ports, schema }).work((mail) => seen.push(mail), quickRetries);
  await until(async () => seen.length === 1 && (await queue.counts()).dead === 1);
  expect(seen).toEqual([{ to: 'ada', copies: 1 }]);
  expect(await deadOf(queue)).toMatchObject([
    { data: { to: 7 }, attempt: 1, error: expect.stringContaining('value.to') },
  ]);
});

it('commits the writes of complete once, and not in an attempt whose transaction fails', async () => {
  const { queue, store } = await embeddedQueue();
  await queue.add(0);
  const worker = queue.work(async (_, { attempt, complete }) => {
    const completion = complete(async (tx) => {
      tx.put('effects', `${(await tx.get('effects')) ?? ''}${attempt}`);
      if (attempt === 1) throw new Error('undone');
    });
    await completion.catch(() => undefined);
    if (attempt === 2) throw new Error('too late to matter');
  }, quickRetries);
  await until(() => store.has('effects'));
  await worker.close();
  expect([...store.entries()]).toEqual([['effects', '2']]);
});

it('lets complete add a successor under the id of the job that it ends', async () => {
  const { queue } = await embeddedQueue<number>();
  const added: boolean[] = [];
  await queue.add(1, { id: 'poll' });
  queue.work(async (round, { complete }) => {
    if (round < 3) added.push(await complete((tx) => queue.in(tx).add(round + 1, { id: 'poll' })));
  });
  await until(() => added.length === 2 || added.includes(false));
  expect(added).toEqual([true, true]);
});

it('does not let a cancelled job complete', async () => {
  const { queue, store } = await embeddedQueue();
  await queue.add(0, { id: 'a' });
  const { promise, resolve } = Promise.withResolvers();
  queue.work(async (_, job) => {
    await queue.cancel(job.id);
    await job.complete((tx) => tx.put('effect', 'x')).catch(() => resolve(job.signal.reason));
  }, quickRetries);
  expect(await promise).toMatchObject({ reason: 'lease-lost' });
  expect(store.has('effect')).toBe(false);
});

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
