/** The rates, waits and pauses of single groups, and what a queue with many groups downloads, on a simulated cluster. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it, jest } from '@jest/globals';
import { type Handler, RateLimitError, type WorkerOptions } from '@kv/queue';
import { simulateDrawn } from '@kv/simulator';

import { processOf } from './queue-process.js';
import { keysOf, type World } from './simulated.js';

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const jobsOf = (count: number, group: string) => range(count).map((data) => ({ data, group }));
const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0);

async function onNodes<Result>(nodes: number, scenario: (world: World) => Promise<Result>): Promise<Result> {
  return (await simulateDrawn({ seed: 1, nodes, scenario })).result;
}

function startWorkers(world: World, count: number, handler: Handler<number>, options: WorkerOptions) {
  return range(count).map(() => processOf(world).queue.work(handler, { concurrency: 5, ...options }));
}

async function until(world: World, isReached: () => boolean) {
  const endMs = world.nowMs() + 60_000;
  while (!isReached() && world.nowMs() < endMs) await world.sleep(10);
  expect(isReached()).toBe(true);
}

/** Counts the operations of all clients during a task. */
async function operationsOf(task: () => Promise<unknown>): Promise<number> {
  let operations = 0;
  const count = () => (operations += 1);
  subscribe('kv:client:operation', count);
  await task().finally(() => unsubscribe('kv:client:operation', count));
  return operations;
}

/** Counts the jobs that all clients download during a task, by the text in their data. */
async function downloadsOf(text: string, task: () => Promise<unknown>): Promise<number> {
  const parse = jest.spyOn(JSON, 'parse');
  try {
    await task();
    return parse.mock.calls.filter(([json]) => json.startsWith('{"state"') && json.includes(text)).length;
  } finally {
    parse.mockRestore();
  }
}

/** Returns the times in which `max` starts and the next one have happened. */
const spansOf = (startsMs: readonly number[], max: number) =>
  startsMs.slice(max).map((atMs, index) => atMs - startsMs[index]!);

describe.each([
  { nodes: 3, workers: 1 },
  { nodes: 5, workers: 4 },
])('with $workers workers on $nodes nodes', ({ nodes, workers }) => {
  it('groups with a backlog never exceed their rates, and reach 85 % of them', async () => {
    const rates = [
      { max: 10, perMs: 1_000 },
      { max: 1, perMs: 250 },
      { max: 40, perMs: 1_000 },
    ];
    const startsMs = rates.map((): number[] => []);
    await onNodes(nodes, async (world) => {
      await processOf(world).queue.addMany(
        [70, 30, 250].flatMap((count, index) => jobsOf(count, `${index}`)),
      );
      const handler: Handler<number> = (_, { group }) => startsMs[Number(group)]!.push(world.nowMs());
      startWorkers(world, workers, handler, { concurrency: 10, groupRate: (group) => rates[Number(group)] });
      await world.sleep(5_000);
    });
    for (const [index, { max, perMs }] of rates.entries()) {
      const spansMs = spansOf(startsMs[index]!, max);
      expect(Math.min(...spansMs)).toBeGreaterThanOrEqual(perMs);
      expect(perMs / (sum(spansMs) / spansMs.length)).toBeGreaterThan(0.85);
      expect(startsMs[index]!.length).toBeGreaterThan((0.85 * max * 5_000) / perMs);
    }
  });

  it("a group's window and wait hold while it is empty and its workers are replaced, and leave no key", async () => {
    const startsMs = { rated: [] as number[], refused: [] as number[], free: [] as number[] };
    const keys = await onNodes(nodes, async (world) => {
      const { client, queue } = processOf(world);
      const handler: Handler<number> = (_, { group }) => {
        const count = startsMs[group as keyof typeof startsMs].push(world.nowMs());
        if (group === 'refused' && count === 1) throw new RateLimitError(4_000, { group });
      };
      for (const round of [1, 2]) {
        const groupRate = (group: string) => (group === 'rated' ? { max: 1, perMs: 4_000 } : undefined);
        const started = startWorkers(world, workers, handler, { groupRate });
        for (const group of Object.keys(startsMs)) await queue.add(0, { group });
        await until(world, () => Object.values(startsMs).every(({ length }) => length === round));
        await world.sleep(500);
        await queue.removeGroup('refused');
        await world.sleep(round === 1 ? 100 : 4_500);
        await Promise.all(started.map((worker) => worker.close()));
      }
      return keysOf(client);
    });
    const gapsMs = Object.values(startsMs).map((times) => spansOf(times, 1)[0]!);
    expect(gapsMs.map((ms) => Math.floor(ms / 1_000))).toEqual([4, 4, 0]);
    expect(keys).toEqual([]);
  });
});

it('beside 1,000 limited or paused groups, another keeps its speed, and idle workers do not poll', async () => {
  const [alone, beside] = await onNodes(3, async (world) => {
    const { queue } = processOf(world);
    const started = { free: 0, others: 0 };
    const handler: Handler<number> = (_, { group }) => {
      started[group === 'free' ? 'free' : 'others'] += 1;
      if (group!.startsWith('refused')) throw new RateLimitError(3_600_000, { group });
      return world.sleep(20);
    };
    const groupRate = (group: string) => (group === 'free' ? undefined : { max: 1, perMs: 3_600_000 });
    startWorkers(world, 2, handler, { concurrency: 20, groupRate });

    async function measure() {
      await world.sleep(5_000);
      const idleOperations = await operationsOf(() => world.sleep(20_000));
      const beganMs = world.nowMs();
      started.free = 0;
      await queue.addMany(jobsOf(400, 'free'));
      await until(world, () => started.free === 400);
      return { idleOperations, speed: 400 / (world.nowMs() - beganMs) };
    }

    const first = await measure();
    const groups = range(1_000).map((index) => `${['paused', 'rated', 'refused'][index % 3]!} ${index}`);
    await Promise.all(
      groups.filter((group) => group.startsWith('paused')).map((group) => queue.pause({ group })),
    );
    await queue.addMany(groups.flatMap((group) => jobsOf(2, group)));
    await until(world, () => started.others === 666);
    const second = await measure();
    expect(started.others).toBe(666);
    return [first, second] as const;
  });
  expect(beside.speed / alone.speed).toBeGreaterThan(0.8);
  expect(beside.idleOperations).toBeLessThan(1.5 * alone.idleOperations);
}, 240_000);

it('a group keeps its rate when slow disks make the workers misjudge the time', async () => {
  const startsMs: number[] = [];
  await onNodes(3, async (world) => {
    for (const node of world.nodes) node.slowDisk(30);
    await processOf(world).queue.addMany(jobsOf(120, 'a'));
    startWorkers(world, 4, () => startsMs.push(world.nowMs()), { groupRate: { max: 10, perMs: 1_000 } });
    await until(world, () => startsMs.length === 120);
  });
  expect(Math.min(...spansOf(startsMs, 10))).toBeGreaterThanOrEqual(1_000);
});

const large = 'x'.repeat(10_000) as unknown as number;

it.each([1, 3])('a new job of a lane does not make %i workers download its running jobs', async (workers) => {
  const downloads = await onNodes(3, async (world) => {
    const { queue } = processOf(world);
    let started = 0;
    const handler = () => new Promise(() => (started += 1));
    startWorkers(world, workers, handler, { concurrency: 100, leaseMs: 600_000 });
    await queue.addMany(range(60).map(() => ({ data: large, priority: 1 })));
    await until(world, () => started === 60);
    const addSlowly = async (count: number) => {
      for (let added = 0; added < count; added += 1)
        await Promise.all([queue.add(large, { priority: 1 }), world.sleep(1_500)]);
    };
    await addSlowly(5);
    const counted = await downloadsOf('xxx', () => addSlowly(10));
    expect(started).toBe(75);
    return counted;
  });
  expect(downloads / 10).toBeGreaterThanOrEqual(1);
  expect(downloads / 10).toBeLessThan(4 * workers);
});

it('counts, dead and stats download few of the jobs of 300 groups, and still count all', async () => {
  await onNodes(3, async (world) => {
    const { queue } = processOf(world);
    const jobs = range(600).map((index) => ({
      data: large,
      group: `${index % 300}`,
      delayMs: index < 450 ? 0 : 1e6,
    }));
    await queue.addMany(jobs);
    const calls = [
      () => queue.counts({ limit: 10 }),
      () => Array.fromAsync(queue.dead()),
      () => queue.stats(),
    ];
    for (const call of calls) expect(await downloadsOf('xxx', call)).toBeLessThan(30);
    expect(await queue.counts({ limit: 10 })).toMatchObject({ waiting: 10, delayed: 10 });
    startWorkers(world, 2, () => new Promise(() => undefined), { concurrency: 40 });
    await world.sleep(7_000);
    expect(await queue.counts()).toMatchObject({ waiting: 370, running: 80, delayed: 150 });
  });
});

it('dead makes no call for each job of many groups', async () => {
  await onNodes(3, async (world) => {
    const { queue } = processOf(world);
    await queue.addMany(range(300).map((index) => ({ data: 0, group: `${index}`, delayMs: 1e6 })));
    const onOperation = jest.fn();
    subscribe('kv:client:operation', onOperation);
    await Array.fromAsync(queue.dead()).finally(() => unsubscribe('kv:client:operation', onOperation));
    expect(onOperation.mock.calls.length).toBeLessThan(10);
  });
});

it('counts and dead read the jobs of 100 small groups in few round trips', async () => {
  await onNodes(3, async (world) => {
    const { client, queue } = processOf(world);
    await queue.addMany(range(100).flatMap((index) => jobsOf(2, `${index}`)));
    const durationOf = async (task: () => Promise<unknown>) => {
      const beganMs = world.nowMs();
      await task();
      return world.nowMs() - beganMs;
    };
    const readMs = await durationOf(() => keysOf(client));
    for (const call of [() => queue.counts(), () => Array.fromAsync(queue.dead())])
      expect(await durationOf(call)).toBeLessThan(20 * readMs);
  });
});
