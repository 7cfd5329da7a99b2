/** Groups, priorities and rates of the job queue with several workers, on a simulated cluster. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';

import { expect, it } from '@jest/globals';
import { type Handler, RateLimitError, type WorkerOptions } from '@kv/queue';

import { processOf } from './queue-process.js';
import { simulated, type World } from './simulated.js';

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const jobsOf = (count: number, options = {}) => range(count).map((data) => ({ data, ...options }));

function startWorkers(world: World, count: number, handler: Handler<number>, options: WorkerOptions = {}) {
  return range(count).map(() =>
    processOf(world).queue.work(handler, { onError: () => undefined, ...options }),
  );
}

async function until(world: World, isReached: () => boolean) {
  const endMs = world.nowMs() + 60_000;
  while (!isReached() && world.nowMs() < endMs) await world.sleep(50);
}

it("starts the jobs of small groups beside another group's backlog, also if two workers are stuck", async () => {
  const waitsMs = await simulated(async (world) => {
    const { queue } = processOf(world);
    await queue.addMany(jobsOf(400, { group: 'big' }));
    const waits: number[] = [];
    startWorkers(world, 2, () => new Promise(() => undefined));
    await world.sleep(500);
    startWorkers(world, 2, (sentMs, { group }) =>
      group === 'big' ? world.sleep(50) : waits.push(world.nowMs() - sentMs),
    );
    await world.sleep(1_000);
    for (const number of range(12)) await queue.add(world.nowMs(), { group: `small ${number}` });
    await until(world, () => waits.length === 12);
    return waits;
  });
  expect(waitsMs).toHaveLength(12);
  expect(Math.max(...waitsMs)).toBeLessThan(2_000);
});

it('starts no lower job on any worker while many higher ones wait', async () => {
  const started = await simulated(async (world) => {
    const { queue } = processOf(world);
    for (const priority of [-1, 0, 1])
      await queue.addMany(range(60).map(() => ({ data: priority, priority })));
    const started: number[] = [];
    startWorkers(world, 3, (priority) => (started.push(priority), world.sleep(100)), { concurrency: 2 });
    await until(world, () => started.length === 180);
    return started;
  });
  // The last jobs of one priority and the first of the next are claimed at the same time.
  expect(started.filter((priority, index) => started.lastIndexOf(priority + 1) > index + 6)).toEqual([]);
  expect(started).toHaveLength(180);
});

it('keeps the order of a group when its worker is cut off during a job', async () => {
  const started = await simulated(async (world) => {
    await processOf(world).queue.addMany(jobsOf(6, { group: 'a' }));
    const started: number[] = [];
    for (const { client, queue } of range(3).map(() => processOf(world))) {
      const handler: Handler<number> = async (data, { attempt, signal }) => {
        started.push(data);
        if (data !== 2 || attempt > 1) return;
        world.partition(
          [client],
          world.nodes.map(({ id }) => id),
        );
        await once(signal, 'abort');
      };
      queue.work(handler, { concurrency: 3, groupConcurrency: 1, leaseMs: 2_000, onError: () => undefined });
    }
    await until(world, () => started.includes(5));
    return started;
  });
  expect(started).toEqual([0, 1, 2, 2, 3, 4, 5]);
});

it('hands ordered groups over without a long wait while the workers are replaced again and again', async () => {
  const started = await simulated(async (world) => {
    await processOf(world).queue.addMany(range(200).map((data) => ({ data, group: `${data % 5}` })));
    const started: number[] = [];
    const start = () =>
      startWorkers(world, 2, (data) => (started.push(data), world.sleep(20)), {
        concurrency: 4,
        groupConcurrency: 1,
        leaseMs: 1e6,
      });
    let workers = start();
    for (let round = 0; round < 6; round += 1) {
      await world.sleep(150);
      const old = workers;
      workers = start();
      await Promise.all(old.map((worker) => worker.close()));
    }
    await until(world, () => started.length === 200);
    return started;
  });
  const byGroup = (numbers: number[]) => Object.groupBy(numbers, (data) => data % 5);
  expect(byGroup(started)).toEqual(byGroup(range(200)));
});

it('keeps the slot of a job that runs for longer than its lease', async () => {
  const events = await simulated(async (world) => {
    await processOf(world).queue.addMany([
      { data: 0, group: 'a', priority: 1 },
      { data: 1, group: 'a' },
    ]);
    const events: number[] = [];
    const handler = (data: number) => (events.push(data), world.sleep(7_000).then(() => events.push(data)));
    startWorkers(world, 2, handler, { groupConcurrency: 1, leaseMs: 2_000 });
    await until(world, () => events.length === 4);
    return events;
  });
  expect(events).toEqual([0, 0, 1, 1]);
});

it.each([
  [{ max: 40, perMs: 1_000 }, 160],
  [{ max: 2, perMs: 10_000 }, 6],
])('keeps the rate %j across three workers, and nearly reaches it', async (rate, count) => {
  const startsMs = await simulated(async (world) => {
    await processOf(world).queue.addMany([...jobsOf(count / 2), ...jobsOf(count / 2, { group: 'a' })]);
    const starts: number[] = [];
    startWorkers(world, 3, () => starts.push(world.nowMs()), { concurrency: 5, rate });
    await until(world, () => starts.length === count);
    return starts;
  });
  const windowsMs = startsMs.slice(rate.max).map((ms, index) => ms - startsMs[index]!);
  expect(startsMs).toHaveLength(count);
  expect(Math.min(...windowsMs)).toBeGreaterThanOrEqual(rate.perMs);
  expect(windowsMs[0]).toBeLessThan(1.2 * rate.perMs);
});

it('gives each of thirty groups one turn under a slow rate, although the worker has a place for each', async () => {
  const groups = await simulated(async (world) => {
    const { queue } = processOf(world);
    await queue.addMany(range(90).map((data) => ({ data, group: `${data % 30}` })));
    const groups: unknown[] = [];
    startWorkers(world, 1, (_, { group }) => groups.push(group), {
      concurrency: 30,
      rate: { max: 5, perMs: 1_000 },
    });
    await until(world, () => groups.length >= 30);
    return groups;
  });
  expect(new Set(groups.slice(0, 30)).size).toBe(30);
});

it('makes all workers wait after a RateLimitError, which costs no attempt', async () => {
  const { startsMs, done } = await simulated(async (world) => {
    await processOf(world).queue.addMany([...jobsOf(15), ...jobsOf(15, { group: 'a' })]);
    const seen = { startsMs: [] as number[], done: 0 };
    const handler = async () => {
      if (seen.startsMs.push(world.nowMs()) === 10) throw new RateLimitError(3_000);
      await world.sleep(200);
      seen.done += 1;
    };
    startWorkers(world, 3, handler, { attempts: 1 });
    await until(world, () => seen.done === 30);
    return seen;
  });
  expect(done).toBe(30);
  expect(startsMs.filter((ms) => ms > startsMs[9]! + 100 && ms < startsMs[9]! + 2_950)).toEqual([]);
});

it('aborts a job within a second after another process has cancelled it', async () => {
  const delayMs = await simulated(async (world) => {
    const { queue } = processOf(world);
    const { promise, resolve } = Promise.withResolvers<AbortSignal>();
    startWorkers(world, 1, (_, { signal }) => (resolve(signal), once(signal, 'abort')));
    await queue.add(1, { id: 'a' });
    const aborted = once(await promise, 'abort');
    const cancelledMs = world.nowMs();
    await Promise.all([queue.cancel('a'), aborted]);
    return world.nowMs() - cancelledMs;
  });
  expect(delayMs).toBeLessThan(1_000);
});

it('needs under four operations for a job while eight workers share forty groups of three', async () => {
  let operations = 0;
  const count = () => void (operations += 1);
  const done = await simulated(async (world) => {
    const { queue } = processOf(world);
    await queue.pause();
    for (const group of range(40)) await queue.addMany(jobsOf(20, { group: `${group}` }));
    let done = 0;
    startWorkers(world, 8, () => (done += 1), { concurrency: 6, groupConcurrency: 3 });
    await world.sleep(1_000);
    subscribe('kv:client:operation', count);
    await queue.resume();
    await until(world, () => done === 800);
    unsubscribe('kv:client:operation', count);
    return done;
  });
  expect(done).toBe(800);
  expect(operations / done).toBeLessThan(4);
});
