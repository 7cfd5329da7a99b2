/** No lost worker, refused job or slow `onDead` stalls a queue. These tests run on virtual time. */
import { expect, it } from '@jest/globals';
import { type Job, RateLimitError, type WorkerOptions } from '@kv/queue';

import { processOf } from './queue-process.js';
import { simulated, type World } from './simulated.js';

const quiet = { onError: () => undefined };
const never = new Promise<never>(() => undefined);
const fail = () => Promise.reject(new Error('no luck'));
const firstLineOf = (error: unknown) => String(error).split('\n')[0];

/** Lets this many workers die, each with all of the jobs. */
async function lose(world: World, jobs: number, losses: number, group?: string): Promise<void> {
  await processOf(world).queue.addMany(Array.from({ length: jobs }, (_, data) => ({ data, group })));
  for (let loss = 0; loss < losses; loss += 1) {
    const { client, queue } = processOf(world);
    let started = 0;
    // A high concurrency lets all suspects run together.
    queue.work(() => ((started += 1), never), { ...quiet, leaseMs: 2_000, concurrency: 1_000 });
    while (started < jobs) await world.sleep(100);
    await client.close();
  }
  await world.sleep(4_000);
}

/** Starts a worker, and returns when each job has started on it. */
function startsOf(world: World, durationMsOf: (data: number) => number, options: WorkerOptions) {
  const { queue } = processOf(world);
  const [starts, beganMs] = [new Map<number, number>(), world.nowMs()];
  queue.work((data) => {
    starts.set(data, world.nowMs() - beganMs);
    return world.sleep(durationMsOf(data));
  }, options);
  return { queue, starts };
}

it.each([
  [1, 8],
  [2, 4],
  [3, 2],
  [4, 1],
])(
  'after %i losses, runs %i of the lost jobs together, and all of them within a minute',
  async (losses, together) => {
    const starts = await simulated(async (world) => {
      await lose(world, 8, losses);
      const { queue, starts } = startsOf(world, (data) => (data < 8 ? 300_000 : 10), { concurrency: 9 });
      await world.sleep(10_000);
      await queue.add(8);
      await world.sleep(50_000);
      return starts;
    });
    const early = [...starts].filter(([data, ms]) => data < 8 && ms < 45_000);
    expect([early.length, starts.size, starts.get(8)! < 11_000]).toEqual([together, 9, true]);
  },
);

it('starts a new job of a group at once behind many suspects that must wait', async () => {
  const startMs = await simulated(async (world) => {
    await lose(world, 100, 2, 'acme');
    const { queue, starts } = startsOf(world, () => 300_000, { concurrency: 4 });
    await queue.add(100, { group: 'acme' });
    await world.sleep(1_500);
    return starts.get(100);
  });
  expect(startMs).toBeLessThan(1_000);
});

it('does not start the last attempt of a healthy job beside a suspect', async () => {
  const events = await simulated(async (world) => {
    await lose(world, 1, 2);
    const { queue } = processOf(world);
    const events: string[] = [];
    const handle = async (data: number, { attempt }: Job) => {
      if (data === 0) await world.sleep(20_000);
      else if (attempt < 4) return fail();
      return events.push(`${data} ends`);
    };
    queue.work(handle, { ...quiet, concurrency: 4, attempts: 4, backoffMs: () => 100 });
    await world.sleep(5_000);
    await queue.add(1);
    await world.sleep(25_000);
    return events;
  });
  expect(events).toEqual(['0 ends', '1 ends']);
});

it('stops the other jobs only for the first three refusals of a job, if they succeed meanwhile', async () => {
  const { late, refusals } = await simulated(async (world) => {
    const { queue } = processOf(world);
    const seen = { late: [] as number[], refusals: 0 };
    await queue.add(-1, { priority: 1 });
    queue.work((addedMs) => {
      if (addedMs < 0) throw ((seen.refusals += 1), new RateLimitError(5_000));
      if (world.nowMs() - addedMs > 1_000) seen.late.push(seen.refusals);
    }, quiet);
    for (let count = 0; count < 60; count += 1)
      await Promise.all([queue.add(world.nowMs()), world.sleep(2_000)]);
    return seen;
  });
  expect([new Set(late), refusals]).toEqual([new Set([3]), 7]);
});

/** Lets one job die on a worker with this `onDead`. Returns the errors of the job, the dead job's error and the effect. */
function buriedWith(
  leaseMs: number,
  onDeadOf: (world: World, cutOff: (ms: number) => void) => WorkerOptions['onDead'],
) {
  return simulated(async (world) => {
    const { client, queue } = processOf(world);
    const nodes = world.nodes.map(({ id }) => id);
    const cutOff = (ms: number) => void world.sleep(ms).then(world.partition([client], nodes));
    const errors: unknown[] = [];
    await queue.add(0);
    queue.work(fail, {
      attempts: 1,
      leaseMs,
      onError: (error, job) => job && errors.push(firstLineOf(error)),
      onDead: onDeadOf(world, cutOff),
    });
    for (let round = 0; round < 60 && (await queue.stats().catch(() => undefined))?.dead !== 1; round += 1)
      await world.sleep(1_000);
    const dead = await Array.fromAsync(queue.dead(), ({ error }) => firstLineOf(error));
    return { errors, dead, buried: (await queue.stats()).dead, effect: await client.get('effect') };
  });
}

const withOwnError = { dead: ['Error: no luck'], buried: 1 };

it.each([
  [2_000, 3_000],
  [5_000, 5_500],
  [12_000, 1e9],
])('with a lease of %i ms, buries a job without the writes of an onDead of %i ms', async (leaseMs, ms) => {
  const result = await buriedWith(leaseMs, (world) => async (_, tx) => {
    tx.put('effect', 'x');
    await world.sleep(ms);
  });
  const errors = ['Error: no luck', expect.stringContaining('onDead has taken longer than leaseMs')];
  expect(result).toEqual({ ...withOwnError, errors, effect: undefined });
});

it('stores the writes of an onDead that takes almost a lease', async () => {
  const result = await buriedWith(12_000, (world) => async (_, tx) => {
    await world.sleep(11_500);
    tx.put('effect', 'x');
  });
  expect(result).toEqual({ ...withOwnError, errors: ['Error: no luck'], effect: 'x' });
});

it('stores the writes of an onDead whose read waits through an outage of several leases', async () => {
  let calls = 0;
  const result = await buriedWith(2_000, (_, cutOff) => async (__, tx) => {
    if ((calls += 1) === 1) cutOff(7_000);
    tx.put('effect', `${(await tx.get('effect')) ?? ''}x`);
  });
  expect(result).toEqual({ ...withOwnError, errors: ['Error: no luck'], effect: 'x' });
});

it('stores the writes of an onDead whose key is busy for several leases', async () => {
  const result = await buriedWith(2_000, (world) => {
    const [rival, endMs] = [world.client(), world.nowMs() + 9_000];
    return async (_, tx) => {
      await tx.get('busy');
      if (world.nowMs() < endMs)
        await Promise.all([rival.put('busy', 'changed').catch(() => 0), world.sleep(700)]);
      tx.put('effect', 'x');
    };
  });
  expect(result).toEqual({ ...withOwnError, errors: ['Error: no luck'], effect: 'x' });
});
