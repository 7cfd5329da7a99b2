/** The job queue on a simulated cluster. The simulator's profile `queue` adds random faults. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';

import { expect, it } from '@jest/globals';
import type { KvError } from '@kv/client';

import { processOf } from './queue-process.js';
import { simulated } from './simulated.js';

const dayMs = 86_400_000;
const range = (count: number) => Array.from({ length: count }, (_, index) => index);

it("starts delayed jobs by the store's clock, whatever the clocks of producer and worker say", async () => {
  const lateMs = await simulated(async (world) => {
    const late: number[] = [];
    processOf(world, dayMs).queue.work((dueMs) => late.push(world.dateMs() - dueMs));
    const { queue } = processOf(world, -dayMs);
    await queue.counts();
    for (const delayMs of [300, 7_000, 23_000]) {
      await queue.add(world.dateMs() + delayMs, { delayMs });
      await queue.add(world.dateMs() + delayMs, { atMs: world.dateMs() + delayMs });
    }
    await world.sleep(25_000);
    return late;
  });
  expect(lateMs.map((ms) => Math.abs(ms) < 500)).toEqual(range(6).map(() => true));
});

it('an idle worker starts the jobs of a bulk and of awaited adds in their order', async () => {
  const started = await simulated(async (world) => {
    const started: number[] = [];
    processOf(world).queue.work((number) => started.push(number));
    const { queue } = processOf(world);
    await world.sleep(1_000);
    await queue.addMany(range(300).map((data) => ({ data })));
    for (const number of range(50)) await queue.add(300 + number);
    await world.sleep(10_000);
    return started;
  });
  expect(started).toEqual(range(350));
});

it('keeps the order when its only worker is restarted, gracefully or after a crash', async () => {
  const started = await simulated(async (world) => {
    const started: number[] = [];
    const start = () => {
      const { client, queue } = processOf(world);
      return { client, worker: queue.work((number) => started.push(number)) };
    };
    const crashing = start();
    await world.sleep(1_000);
    await crashing.client.close();
    await processOf(world).queue.addMany(range(200).map((data) => ({ data })));
    while (started.length < 200) {
      const { worker } = start();
      await world.sleep(300);
      await worker.close();
    }
    return started;
  });
  expect(started).toEqual(range(200));
});

it('far workers seldom claim the same job', async () => {
  const claims = await simulated(async (world) => {
    for (const node of world.nodes) node.slowDisk(30);
    const { queue } = processOf(world);
    for (let count = 0; count < 8; count += 1) processOf(world).queue.work(() => world.sleep(20));
    await world.sleep(3_000);
    let claims = 0;
    const count = (event: unknown) => (claims += Number((event as { name: string }).name === 'putIf'));
    subscribe('kv:client:operation', count);
    for (const number of range(40)) await Promise.all([queue.add(number), world.sleep(70)]);
    await world.sleep(2_000);
    unsubscribe('kv:client:operation', count);
    return claims;
  });
  expect(claims).toBeGreaterThanOrEqual(40);
  expect(claims).toBeLessThan(80);
});

it('extends the lease of a long job, and aborts it before another worker takes over from a worker that is cut off', async () => {
  const events = await simulated(async (world) => {
    const events: string[] = [];
    const [first, second] = [processOf(world), processOf(world)];
    const options = { leaseMs: 2_000, onError: () => undefined };
    first.queue.work(
      (_, { signal }) => once(signal, 'abort').then(() => events.push((signal.reason as KvError).reason!)),
      options,
    );
    await first.queue.add(0);
    await world.sleep(1_000);
    second.queue.work((_, { attempt }) => events.push(`attempt ${attempt}`), options);
    await world.sleep(9_000);
    events.push('cut off');
    world.partition(
      [first.client],
      world.nodes.map(({ id }) => id),
    );
    await world.sleep(9_000);
    return events;
  });
  expect(events).toEqual(['cut off', 'lease-lost', 'attempt 2']);
});

it('completes a job with an id although its lease is extended during the transaction', async () => {
  const calls = await simulated(async (world) => {
    const { queue } = processOf(world);
    let calls = 0;
    await queue.add(0, { id: 'slow' });
    queue.work((_, job) => job.complete(() => world.sleep(1_500).then(() => (calls += 1))), {
      leaseMs: 3_000,
    });
    await world.sleep(8_000);
    return calls;
  });
  expect(calls).toBe(1);
});

it('finds a job whose transaction commits long after later jobs have run', async () => {
  const started = await simulated(async (world) => {
    const started: number[] = [];
    const { client, queue } = processOf(world);
    queue.work((number) => started.push(number), { concurrency: 2 });
    void world.sleep(22_000).then(() => queue.add(2));
    await client.transaction(
      (tx) =>
        queue
          .in(tx)
          .add(1)
          .then(() => world.sleep(25_000)),
      { timeoutMs: 40_000 },
    );
    await world.sleep(10_000);
    return started;
  });
  expect(started).toEqual([2, 1]);
});

it('commits no order without its job if the first add in a transaction is not awaited', async () => {
  const keys = await simulated(async (world) => {
    const { client, queue } = processOf(world);
    await client.transaction((tx) => {
      tx.put('order', 'paid');
      queue
        .in(tx)
        .add(1)
        .catch(() => undefined);
    });
    return Array.fromAsync(client.keys());
  });
  expect(keys).toEqual(['order', expect.stringMatching(/^queue:mail:job:/)]);
});

it('runs each job of a backlog once on eight workers, although two of them are stuck', async () => {
  const started = await simulated(async (world) => {
    const started: number[] = [];
    await processOf(world).queue.addMany(range(300).map((data) => ({ data })));
    for (const index of range(8))
      processOf(world).queue.work((number) => (started.push(number), world.sleep(index < 2 ? dayMs : 50)));
    await world.sleep(6_000);
    return started;
  });
  expect(started.toSorted((a, b) => a - b)).toEqual(range(300));
});

it('a lone ordered worker soon takes the job of a worker that has died just before it started', async () => {
  const waitMs = await simulated(async (world) => {
    const first = processOf(world);
    // An idle worker reads again when the next ten seconds begin, so the job is added at their start.
    await world.sleep(10_000 - (world.dateMs() % 10_000));
    await first.queue.add(1);
    await new Promise((resolve) => {
      first.queue.work(() => new Promise(() => resolve(undefined)), {
        leaseMs: 2_000,
        onError: () => undefined,
      });
    });
    world.partition(
      [first.client],
      world.nodes.map(({ id }) => id),
    );
    const diedMs = world.nowMs();
    await new Promise((resolve) => void processOf(world).queue.work(resolve, { leaseMs: 2_000 }));
    return world.nowMs() - diedMs;
  });
  expect(waitMs).toBeLessThan(7_000);
});
