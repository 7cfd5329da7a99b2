/** How `job.complete`, and a step that blocks the event loop, decide the fate of an attempt. */
import { expect, it } from '@jest/globals';
import { open } from '@kv/storage';
import { KvError } from '@kv/errors';
import { ticking } from '@kv/testing';

import { type Job, Queue, type WorkerOptions } from '../src/index.js';
import { embeddedQueue, sleep, until } from './embedded.js';

const soldOut = (): never => {
  throw new Error('sold out');
};

/** Returns a queue whose clock can jump, as it does for a process whose event loop was blocked. */
async function blockableQueue() {
  let blockedMs = 0;
  const clock = {
    monotonicMs: () => ticking.clock.monotonicMs() + blockedMs,
    nowMs: () => ticking.clock.nowMs() + blockedMs,
  };
  let held: (() => void)[] | undefined;
  const timers = {
    nextTurn: (callback: () => void) => ticking.timers.nextTurn(callback),
    after: (ms: number, callback: () => void) =>
      ticking.timers.after(ms, () => (held === undefined ? callback() : held.push(callback))),
  };
  /** Holds back the queue's timers, as a blocked event loop does. Returns the function that releases them. */
  const holdTimers = () => {
    const callbacks: (() => void)[] = [];
    held = callbacks;
    return () => {
      held = undefined;
      ticking.timers.nextTurn(() => callbacks.forEach((callback) => callback()));
    };
  };
  const { queue, store } = await embeddedQueue({ clock, timers });
  const other = new Queue(store, 'mail', { clock, timers: ticking.timers });
  return { queue, other, store, holdTimers, block: (ms: number) => (blockedMs += ms) };
}

type Handler = (job: Job, block: (ms: number) => number) => unknown;

/** Gives one job one attempt. Returns the first line of its error if it died, and the other keys of the store. */
async function fateOf(handler: Handler, options: WorkerOptions = {}) {
  const { queue, store, block } = await blockableQueue();
  const reported: unknown[] = [];
  await queue.add(0);
  let hasBegun = false;
  const worker = queue.work((_, job) => ((hasBegun = true), handler(job, block)), {
    attempts: 1,
    leaseMs: 2_000,
    onError: (error) => reported.push(error),
    ...options,
  });
  await until(() => hasBegun);
  await worker.close();
  const [dead] = await Array.fromAsync(queue.dead());
  const keys = [...store.keys()].filter((key) => !key.startsWith('queue:mail:dead:'));
  return { error: dead?.error.split('\n')[0], keys, reported };
}

it('ends a job whose handler catches the error of its own function, and writes nothing', async () => {
  const fate = await fateOf(async ({ complete }) => {
    try {
      await complete((tx) => (tx.put('effect', 'x'), soldOut()));
    } catch {
      // The handler would tell the customer here.
    }
  });
  expect(fate).toEqual({ error: undefined, keys: [], reported: [] });
});

it.each<[string, Handler]>([
  ['returns at once', ({ complete }) => void complete(soldOut)],
  ['goes on for a while', ({ complete }) => (void complete(soldOut), sleep(20))],
  ['only attaches a catch', ({ complete }) => void complete(soldOut).catch(() => undefined)],
])('fails the attempt if complete fails, and a handler that does not await it %s', async (_, handler) => {
  expect(await fateOf(handler)).toMatchObject({ error: 'Error: sold out' });
});

it('fails the attempt if the store fails the last complete, even if the handler catches that', async () => {
  const { error } = await fateOf(async ({ complete }) => {
    await complete(soldOut).catch(() => undefined);
    await complete(() => Promise.reject(new KvError('corrupt', 'a read has failed'))).catch(() => undefined);
  });
  expect(error).toContain('a read has failed');
});

it('does not take an error of the application for an outage because of its code', async () => {
  let calls = 0;
  const { error } = await fateOf(({ complete }) =>
    complete(() => {
      calls += 1;
      throw Object.assign(new Error('sold out'), { code: 'unavailable' });
    }),
  );
  expect([calls, error]).toEqual([1, 'Error: sold out']);
});

it('lets complete be called again after a failure, but not after a success', async () => {
  const { error, keys, reported } = await fateOf(async ({ complete }) => {
    await complete((tx) => (tx.put('first', 'x'), soldOut())).catch(() => undefined);
    await complete((tx) => tx.put('second', 'x'));
    void complete((tx) => tx.put('third', 'x'));
    await sleep(10);
  });
  expect([error, keys]).toEqual([undefined, ['second']]);
  expect(reported).toMatchObject([{ code: 'invalid-argument' }]);
});

it.each<[string, Handler, string[]]>([
  ['returns at once', (_, block) => block(9_000), []],
  ['goes on for a while', (_, block) => (block(9_000), sleep(300)), []],
  ['calls complete', ({ complete }, block) => (block(9_000), complete((tx) => tx.put('a', 'x'))), ['a']],
])('ends a job whose handler blocks for longer than its lease, and then %s', async (_, handler, keys) => {
  expect(await fateOf(handler)).toEqual({ error: undefined, keys, reported: [] });
});

it.each<[string, Handler, WorkerOptions, string]>([
  ['has read its signal before', (job, block) => (job.signal, block(9_000)), {}, 'lease is lost'],
  ['reads its signal afterwards', (job, block) => (block(9_000), job.signal), {}, 'lease is lost'],
  ['has passed timeoutMs', (_, block) => block(9_000), { timeoutMs: 8_000 }, 'within 8000 ms'],
])('fails the attempt of a handler that blocks for too long, and %s', async (_, handler, options, error) => {
  expect((await fateOf(handler, options)).error).toContain(error);
});

/** Lets a second worker take a job whose first handler is blocked. That handler then returns what `goOn` returns. */
async function takenWhileBlocked(goOn: () => unknown) {
  const { queue, other, block, holdTimers } = await blockableQueue();
  const errors: unknown[] = [];
  const [began, taken] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()];
  await queue.add(0);
  const blocked = async () => {
    const releaseTimers = holdTimers();
    // The worker's next timer is then overdue.
    await sleep(1_100);
    block(60_000);
    began.resolve(undefined);
    await taken.promise;
    releaseTimers();
    await goOn();
  };
  const first = queue.work(blocked, { onError: (error) => errors.push(error) });
  await began.promise;
  const closed = first.close({ timeoutMs: Infinity });
  other.work(() => (taken.resolve(undefined), new Promise(() => undefined)), { onError: () => undefined });
  await closed;
  return { errors, running: (await queue.counts()).running };
}

it('leaves a job to the worker that has taken it, if its blocked handler goes on', async () => {
  const result = await takenWhileBlocked(() => sleep(20));
  expect(result).toMatchObject({ errors: [{ reason: 'lease-lost' }], running: 1 });
});

it('ends a job that another worker has taken, if its blocked handler returns at once', async () => {
  expect(await takenWhileBlocked(() => undefined)).toEqual({ errors: [], running: 0 });
});

it('commits the writes of complete once, and not in an attempt whose transaction fails', async () => {
  const { queue, store } = await embeddedQueue();
  await queue.add(0);
  const worker = queue.work(
    async (_, { attempt, complete }) => {
      const completion = complete(async (tx) => {
        tx.put('effects', `${(await tx.get('effects')) ?? ''}${attempt}`);
        if (attempt === 1) throw new Error('undone');
      });
      await completion;
      if (attempt === 2) throw new Error('too late to matter');
    },
    { backoffMs: () => 0, onError: () => undefined },
  );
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
  queue.work(
    async (_, job) => {
      await queue.cancel(job.id);
      await job.complete((tx) => tx.put('effect', 'x')).catch(() => resolve(job.signal.reason));
    },
    { backoffMs: () => 0, onError: () => undefined },
  );
  expect(await promise).toMatchObject({ reason: 'lease-lost' });
  expect(store.has('effect')).toBe(false);
});

it('completes the jobs of a full store, if they write less than their own size', async () => {
  const ports = { clock: ticking.clock, timers: ticking.timers };
  await using store = await open(':memory:', { memoryBytesMax: 2 << 20 }, ports);
  const queue = new Queue<string>(store, 'mail', ports);
  let added = 0;
  while (await queue.add('x'.repeat(50_000)).catch(() => false)) added += 1;
  for (
    let filler = 0;
    await store.put(`filler:${filler}`, 'x'.repeat(1_000)).then(
      () => true,
      () => false,
    );
  )
    filler += 1;
  await expect(store.put('more', 'r'.repeat(49_900))).rejects.toMatchObject({ code: 'memory-full' });
  const errors: unknown[] = [];
  queue.work((_, { id, complete }) => complete((tx) => tx.put(`result:${id}`, 'r'.repeat(49_900))), {
    onError: (error) => errors.push(error),
  });
  await until(() => errors.length > 0 || [...store.keys({ prefix: 'result:' })].length === added);
  expect(errors).toEqual([]);
});
