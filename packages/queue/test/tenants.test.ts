/** The limits of single groups, and the oldest wait, on a store in memory and on virtual time. */
import { expect, it, jest } from '@jest/globals';

import { type Job, RateLimitError } from '../src/index.js';
import { virtualStore } from './virtual-store.js';

const quiet = { onError: () => undefined };
const never = () => new Promise(() => undefined);
const jobsOf = (count: number, options = {}) =>
  Array.from({ length: count }, (_, data) => ({ data, ...options }));

it('refuses a pause, a rate and a RateLimitError whose group or rate is wrong', async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  for (const options of [{ group: undefined }, { group: '' }, 'acme'] as never[]) {
    await expect(queue.pause(options)).rejects.toThrow('group');
    await expect(queue.resume(options)).rejects.toThrow('group');
  }
  expect(await queue.stats()).toMatchObject({ isPaused: false, pausedGroups: [] });
  expect(() => queue.work(never, { groupRate: { max: 0, perMs: 1 } })).toThrow('groupRate.max');
  expect(() => new RateLimitError(1, { group: 7 as never })).toThrow('group');
});

it('a RateLimitError whose group is undefined limits the whole queue', async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  await world.run(queue.add(0));
  queue.work((_, { group }) => Promise.reject(new RateLimitError(9_000, { group })));
  await world.pass(1_000);
  expect((await queue.stats()).rateLimitedMs).toBeGreaterThan(7_000);
});

it("resume leaves groups paused or waiting, and resuming a group ends that group's pause and wait", async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  await world.run(queue.pause({ group: 'a:ü' }));
  await world.run(queue.addMany(['a:ü', 'b'].map((group) => ({ data: 0, group }))));
  const started: unknown[] = [];
  queue.work((_, { group }) => {
    if (started.push(group) === 1) throw new RateLimitError(1e6, { group });
  });
  await world.pass(500);
  await Promise.all([queue.resume(), world.pass(500)]);
  expect([started, (await queue.stats()).pausedGroups]).toEqual([['b'], ['a:ü']]);
  for (const group of ['a:ü', 'b']) await Promise.all([queue.resume({ group }), world.pass(500)]);
  expect(started).toEqual(['b', 'a:ü', 'b']);
});

it.each([
  [Infinity, [1, 2]],
  [1, []],
])(
  'a job that its group always refuses waits by itself, with a groupConcurrency of %d',
  async (groupConcurrency, done) => {
    await using world = await virtualStore();
    const queue = world.newQueue();
    await world.run(queue.addMany(jobsOf(3, { group: 'a' })));
    const [refused, ended, onError] = [[] as Job[], [] as unknown[], jest.fn()];
    const handler = (data: unknown, job: Job) => {
      if (data !== 0) return ended.push(data);
      refused.push(job);
      throw new RateLimitError(2_000, { group: job.group });
    };
    queue.work(handler, { groupConcurrency, onError, attempts: 1 });
    await world.pass(500);
    await Promise.all([queue.add('other', { group: 'b' }), world.pass(500)]);
    expect(ended).toEqual(['other']);
    await world.pass(19_000);
    // The refusals are at 0, 2, 4, 7 and 13 seconds.
    expect(refused.map(({ refusals, attempt }) => [refusals, attempt])).toEqual(
      [0, 1, 2, 3, 4].map((count) => [count, 1]),
    );
    expect([ended, onError.mock.calls.length]).toEqual([['other', ...done], 1]);
    expect(await queue.stats()).toMatchObject({ oldestWaitMs: 0, rateLimitedMs: 0 });
  },
);

it("gives a group's rate to its higher priorities first, and follows a function that raises the rate", async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  for (const priority of [0, 5])
    await world.run(queue.addMany(jobsOf(3, { data: priority, group: 'a', priority })));
  const started: unknown[] = [];
  let perMs = 1e9;
  queue.work((data) => started.push(data), { concurrency: 10, groupRate: () => ({ max: 1, perMs }) });
  await world.pass(1_000);
  expect(started).toEqual([5]);
  perMs = 1_000;
  await world.pass(16_000);
  expect(started).toEqual([5, 5, 5, 0, 0, 0]);
});

it('starts one job a second in a group whose groupRate throws, and tells onError', async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  await world.run(queue.addMany(jobsOf(9, { group: 'a' })));
  const [handler, onError] = [jest.fn(), jest.fn()];
  queue.work(handler, { onError, groupRate: () => ({ max: 5 }) as never });
  await world.pass(2_500);
  expect(handler).toHaveBeenCalledTimes(3);
  expect(String(onError.mock.calls[0])).toContain('perMs');
});

it('keeps both the rate of the queue and those of its groups', async () => {
  await using world = await virtualStore();
  await world.run(world.newQueue().addMany(['a', 'b', 'c'].flatMap((group) => jobsOf(120, { group }))));
  const started: Job[] = [];
  const groupRate = (group: string) => (group === 'c' ? undefined : { max: 2, perMs: 1_000 });
  for (let count = 0; count < 3; count += 1)
    world
      .newQueue()
      .work((_, job) => started.push(job), { concurrency: 3, rate: { max: 20, perMs: 1_000 }, groupRate });
  await world.pass(5_000);
  expect(started.length).toBeGreaterThan(85);
  expect(started.length).toBeLessThanOrEqual(100);
  const limited = started.filter(({ group }) => group === 'a').length;
  expect(limited).toBeGreaterThanOrEqual(8);
  expect(limited).toBeLessThanOrEqual(10);
});

it.each([{}, { group: 'a' }, { priority: 3 }])(
  'the oldest wait of jobs with %j grows behind hung handlers, and is 0 while all jobs run or are delayed',
  async (options) => {
    await using world = await virtualStore();
    const queue = world.newQueue();
    await world.run(queue.addMany([...jobsOf(5, options), { data: 0, delayMs: 1e6, ...options }]));
    queue.work(never, { concurrency: 5 });
    await world.pass(3_000);
    expect(await queue.stats()).toMatchObject({ hasDueJobs: true, oldestWaitMs: 0 });
    await Promise.all([queue.addMany(jobsOf(5, options)), world.pass(7_000)]);
    expect((await queue.stats()).oldestWaitMs).toBe(7_000);
  },
);

it("the oldest wait leaves out paused groups and the jobs behind an ordered job's retry", async () => {
  await using world = await virtualStore();
  const queue = world.newQueue();
  await world.run(queue.pause({ group: 'paused' }));
  await world.run(queue.addMany(['paused', 'failing'].flatMap((group) => jobsOf(3, { group }))));
  const worker = queue.work(() => Promise.reject(new Error('down')), {
    ...quiet,
    groupConcurrency: 1,
    backoffMs: () => 10_000,
  });
  await world.pass(1_000);
  await Promise.all([worker.close(), world.pass(4_000)]);
  expect((await queue.stats()).oldestWaitMs).toBe(0);
  await world.pass(7_000);
  expect((await queue.stats()).oldestWaitMs).toBeCloseTo(2_000, -3);
  await world.run(queue.resume({ group: 'paused' }));
  expect((await queue.stats()).oldestWaitMs).toBeCloseTo(12_000, -3);
});

it.each([
  [1, 0],
  [2, 3_000],
])(
  'with a groupConcurrency of %i, the oldest wait behind running retries is %i ms',
  async (limit, waitMs) => {
    await using world = await virtualStore();
    const queue = world.newQueue();
    await world.run(queue.addMany(jobsOf(limit, { group: 'a' })));
    queue.work((_, { attempt }) => (attempt === 1 ? Promise.reject(new Error('down')) : never()), {
      ...quiet,
      concurrency: 5,
      groupConcurrency: limit,
      backoffMs: () => 100,
    });
    await world.pass(1_000);
    await Promise.all([queue.add(0, { group: 'a' }), world.pass(3_000)]);
    expect((await queue.stats()).oldestWaitMs).toBe(waitMs);
  },
);

it("a deploy of six workers loses at most a twentieth of a group's daily rate", async () => {
  await using world = await virtualStore();
  const handler = jest.fn(() => world.sleep(50));
  const options = { groupRate: { max: 240, perMs: 86_400_000 } };
  for (const count of [110, 130]) {
    const workers = Array.from({ length: 6 }, () => world.newQueue().work(handler, options));
    await world.pass(6_000);
    await Promise.all([world.newQueue().addMany(jobsOf(count, { group: 'a' })), world.pass(4_000)]);
    await Promise.all([...workers.map((worker) => worker.close()), world.pass(2_000)]);
  }
  expect(handler.mock.calls.length).toBeGreaterThanOrEqual(228);
});
