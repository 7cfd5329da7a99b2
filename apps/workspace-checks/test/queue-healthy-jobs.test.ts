/** A healthy job outlives the crashes of its neighbours and the troubles of the store. These tests run on virtual time. */
import { expect, it } from '@jest/globals';
import type { KvError } from '@kv/client';
import type { Job } from '@kv/queue';

import { processOf } from './queue-process.js';
import { simulated, type World } from './simulated.js';

const quiet = { onError: () => undefined };
const jobsOf = (count: number) => Array.from({ length: count }, (_, data) => ({ data }));
const never = new Promise<never>(() => undefined);
const idsOf = (world: World) => world.nodes.map(({ id }) => id);

it.each([2, 3, 6, 10])('buries only the job that crashes its worker, with %i attempts', async (attempts) => {
  const { dead, done } = await simulated(async (world) => {
    const { queue } = processOf(world);
    const done = new Set<number>();
    await queue.addMany(jobsOf(30));
    const start = () => {
      const { client, queue } = processOf(world);
      let hasCrashed = false;
      const handle = async (number: number) => {
        await world.sleep(number === 5 ? 100 : 400);
        if (hasCrashed) return never;
        if (number !== 5) return done.add(number);
        hasCrashed = true;
        void client.close();
        // The next process starts after the leases have ended, so it finds all these jobs together.
        void world.sleep(3_500).then(start);
        return never;
      };
      queue.work(handle, { ...quiet, concurrency: 10, leaseMs: 2_000, attempts });
    };
    start();
    await world.sleep(20_000 + 5_000 * attempts);
    return { dead: await Array.fromAsync(queue.dead(), ({ data }) => data), done };
  });
  expect([dead, done.size]).toEqual([[5], 29]);
});

/** Lets two workers die with job 0, so that the last of its three attempts must run alone. */
async function loseTwice(world: World): Promise<void> {
  await processOf(world).queue.add(0);
  for (let loss = 0; loss < 2; loss += 1) {
    const { client, queue } = processOf(world);
    await new Promise((resolve) => queue.work(() => (resolve(0), never), { ...quiet, leaseMs: 2_000 }));
    await client.close();
  }
}

/** Starts a worker whose jobs last for their data in milliseconds. It notes how many jobs ran beside job 0. */
function startWorker(world: World) {
  const { queue } = processOf(world);
  const seen = { ended: [] as number[], besideJob0: 0 };
  const running: number[] = [];
  const handle = async (ms: number) => {
    running.push(ms);
    if (running.includes(0)) seen.besideJob0 += running.length - 1;
    await world.sleep(ms || 500);
    seen.ended.push(...running.splice(running.indexOf(ms), 1));
  };
  queue.work(handle, { concurrency: 4, attempts: 3 });
  return { queue, seen };
}

it('takes other jobs while a long one keeps a job from running alone', async () => {
  const { meanwhile, seen } = await simulated(async (world) => {
    await loseTwice(world);
    const { queue, seen } = startWorker(world);
    await queue.add(30_000);
    for (let count = 0; count < 20; count += 1) await Promise.all([queue.add(10), world.sleep(1_000)]);
    const meanwhile = [...seen.ended];
    await world.sleep(20_000);
    return { meanwhile, seen };
  });
  expect(meanwhile).toEqual(jobsOf(20).map(() => 10));
  expect(seen).toEqual({ ended: [...meanwhile, 30_000, 0], besideJob0: 0 });
});

it('runs a job alone before a backlog of long, overlapping jobs has ended', async () => {
  const seen = await simulated(async (world) => {
    await loseTwice(world);
    const { queue, seen } = startWorker(world);
    await queue.addMany(jobsOf(200).map(({ data }) => ({ data: 4_000 + (data % 7) * 500 })));
    await world.sleep(50_000);
    return seen;
  });
  expect(seen).toEqual({ ended: expect.arrayContaining([0]), besideJob0: 0 });
});

/** Runs one job, whose first attempt calls `disturb` at the given point. Returns how each `complete` ended, and the stored effect. */
function completeBeside(
  point: 'before' | 'commit',
  disturb: (world: World, cutOff: (ms: number) => void) => unknown,
) {
  return simulated(async (world) => {
    const { client, queue } = processOf(world);
    const cutOff = (ms: number) => void world.sleep(ms).then(world.partition([client], idsOf(world)));
    const outcomes: unknown[] = [];
    let isDisturbed = false;
    const disturbAt = (reached: string) => {
      if (reached !== point || isDisturbed) return;
      isDisturbed = true;
      void disturb(world, cutOff);
    };
    const handle = async (_: number, { complete }: Job) => {
      disturbAt('before');
      const completion = complete(async (tx) => {
        tx.put('effect', `${(await tx.get('effect')) ?? ''}x`);
        disturbAt('commit');
        return 'completed';
      });
      outcomes.push(await completion.catch((error: unknown) => (error as KvError).outcome));
    };
    await queue.add(0);
    queue.work(handle, { ...quiet, leaseMs: 20_000 });
    await world.sleep(45_000);
    return { outcomes, effect: await world.client().get('effect') };
  });
}

it('complete waits through an outage of almost a lease', async () => {
  const result = await completeBeside('before', (_, cutOff) => cutOff(18_500));
  expect(result).toEqual({ outcomes: ['completed'], effect: 'x' });
});

it('complete fails after an outage of more than a lease, and the job runs again although the handler catches that', async () => {
  const result = await completeBeside('before', (_, cutOff) => cutOff(26_000));
  expect(result).toEqual({ outcomes: ['not-applied', 'completed'], effect: 'x' });
});

it('complete writes once, and never denies that, wherever an outage cuts its commit', async () => {
  const results = new Set<string>();
  for (const afterMs of [0, 2, 4, 6, 8, 10, 14]) {
    const { outcomes, effect } = await completeBeside('commit', (world, cutOff) =>
      world.sleep(afterMs).then(() => cutOff(8_000)),
    );
    results.add(`${outcomes.join()} ${effect}`);
  }
  expect(results).toEqual(new Set(['completed x', 'unknown x']));
});

it("complete waits for a busy key for longer than its client's timeout", async () => {
  const { attempts, total } = await simulated(async (world) => {
    const { client, queue } = processOf(world, 0, world.client({ timeoutMs: 500 }));
    const attempts: number[] = [];
    await queue.addMany(jobsOf(30));
    const handle = (_: number, { attempt, complete }: Job) => {
      attempts.push(attempt);
      return complete(async (tx) => {
        const total = Number((await tx.get('total')) ?? 0);
        await world.sleep(300);
        tx.put('total', String(total + 1));
      });
    };
    queue.work(handle, { ...quiet, concurrency: 30 });
    await world.sleep(20_000);
    return { attempts, total: await client.get('total') };
  });
  expect([attempts, total]).toEqual([jobsOf(30).map(() => 1), '30']);
});

it('hands back a job whose complete waits for a busy key when its worker closes', async () => {
  const counts = await simulated(async (world) => {
    const { queue } = processOf(world, 0, world.client({ timeoutMs: 500 }));
    const rival = world.client();
    await queue.add(0);
    const handle = (_: number, { complete }: Job) =>
      complete(async (tx) => {
        tx.put('total', `${await tx.get('total')}`);
        await Promise.all([rival.put('total', 'changed'), world.sleep(50)]);
      });
    const worker = queue.work(handle, quiet);
    await world.sleep(3_000);
    await worker.close({ timeoutMs: 0 });
    return queue.counts();
  });
  expect(counts).toMatchObject({ waiting: 1, running: 0 });
});

it('complete fails at once if its function requires a lock that is lost', async () => {
  const { calls, dead } = await simulated(async (world) => {
    const { client, queue } = processOf(world);
    const lock = await client.lock('report');
    await lock.release();
    await queue.add(0);
    let calls = 0;
    const handle = (_: number, { complete }: Job) => complete((tx) => ((calls += 1), lock.requireIn(tx)));
    queue.work(handle, { ...quiet, attempts: 1 });
    await world.sleep(2_000);
    return { calls, dead: await Array.fromAsync(queue.dead(), ({ error }) => error) };
  });
  expect([calls, dead]).toEqual([1, [expect.stringContaining('the lock is no longer held')]]);
});
