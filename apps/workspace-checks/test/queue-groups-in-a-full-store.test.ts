/** Groups, rates and results of the job queue under a quota that stays full. */
import { afterEach, expect, it } from '@jest/globals';
import { Queue, RateLimitError } from '@kv/queue';
import { testCluster, type TestCluster } from '@kv/simulator';

let cluster: TestCluster;
afterEach(() => cluster.stop());

const quiet = { onError: () => undefined };
const range = (count: number) => Array.from({ length: count }, (_, index) => index);

async function fullQueue(jobs: Parameters<Queue<number>['addMany']>[0], pausedGroups: string[] = []) {
  cluster = await testCluster({ nodes: 1, quotas: { 'queue:': 100_000 }, time: 'ticking' });
  const { clock, timers } = cluster;
  const client = cluster.client();
  const queue = new Queue<number>(client, 'mail', { clock, timers });
  async function until(isReached: () => unknown) {
    while (!(await isReached())) await new Promise<void>((resolve) => timers.after(10, resolve));
  }
  for (const group of pausedGroups) await queue.pause({ group });
  await queue.addMany(jobs);
  await client.put('queue:ballast', 'x'.repeat(200_000), { ignoreQuota: true });
  await until(() =>
    client.put('queue:probe', '').then(
      () => client.delete('queue:probe').then(() => false),
      () => true,
    ),
  );
  return { client, queue, until };
}

it('drains an ordered group with a rate and a retry, and lists the job that has died there', async () => {
  const { queue, until } = await fullQueue(range(6).map((data) => ({ data, group: 'a' })));
  const started: number[] = [];
  queue.work(
    (data, { attempt }) => {
      started.push(data);
      if (data === 3 || (data === 1 && attempt === 1)) throw new Error('refused');
    },
    {
      ...quiet,
      concurrency: 4,
      groupConcurrency: 1,
      attempts: 2,
      backoffMs: () => 20,
      rate: { max: 100, perMs: 1_000 },
    },
  );
  await until(() => started.includes(5));
  expect(started).toEqual([0, 1, 1, 2, 3, 3, 4, 5]);
  const dead = await Array.fromAsync(queue.dead());
  expect(dead).toMatchObject([{ data: 3, group: 'a', error: expect.stringContaining('too full') }]);
  expect(await queue.removeDead(dead[0]!.key)).toBe(true);
  await until(async () => !(await queue.stats()).hasDueJobs);
});

it('ends a job whose result does not fit, and says that the result was not kept', async () => {
  const { queue } = await fullQueue([{ data: 1, id: 'a', group: 'a', keepResultMs: 60_000 }]);
  let runs = 0;
  queue.work(() => `${(runs += 1)}`.repeat(5_000), quiet);
  await expect(queue.result('a')).rejects.toMatchObject({
    reason: 'not-kept',
    message: expect.stringContaining('too full'),
  });
  expect(runs).toBe(1);
});

it('drains a group at its rate, and lists the job that has died there', async () => {
  const { queue, until } = await fullQueue(range(4).map((data) => ({ data, group: 'a' })));
  const startsMs: number[] = [];
  const handler = (data: number) => {
    startsMs.push(cluster.clock.monotonicMs());
    if (data === 0) throw new Error('refused');
  };
  queue.work(handler, { ...quiet, attempts: 1, groupRate: { max: 2, perMs: 300 } });
  await until(() => startsMs.length === 4);
  expect(startsMs[2]! - startsMs[0]!).toBeGreaterThanOrEqual(300);
  expect(await Array.fromAsync(queue.jobs({ state: 'dead' }))).toMatchObject([{ data: 0 }]);
});

it('lists and counts a job that has died behind older groups with large jobs, also after its worker has stopped', async () => {
  const paused = ['a', 'b', 'c'];
  const data = 'x'.repeat(300_000) as unknown as number;
  const jobs = [
    ...paused.map((group) => ({ data, group })),
    ...range(2).map((data) => ({ data, group: 'z' })),
  ];
  const { queue, until } = await fullQueue(jobs, paused);
  let runs = 0;
  const worker = queue.work(() => Promise.reject(new Error(`run ${(runs += 1)}`)), { ...quiet, attempts: 1 });
  await until(() => runs === 2);
  await worker.close();
  expect(await Array.fromAsync(queue.dead())).toMatchObject(
    [0, 1].map((data) => ({ data, error: expect.stringContaining('too full') })),
  );
  expect(await queue.counts()).toMatchObject({ dead: 2, waiting: 3 });
});

it('cancels a job and removes a group', async () => {
  const { queue } = await fullQueue(range(3).map((data) => ({ data, id: `${data}`, group: 'a' })));
  expect([
    await queue.cancel('0'),
    await queue.removeGroup('a'),
    await Array.fromAsync(queue.jobs()),
  ]).toEqual([true, 2, []]);
});

it('drains behind a job that is always refused, although there is no room to count its refusals', async () => {
  const { queue, until } = await fullQueue([{ data: 0 }, { data: 1 }]);
  const attempts = new Set<number>();
  let isDone = false;
  queue.work((data, { attempt }) => {
    attempts.add(attempt);
    if (data === 0) throw new RateLimitError(0);
    isDone = true;
  }, quiet);
  await until(() => isDone);
  expect([attempts, (await queue.counts()).dead]).toEqual([new Set([1]), 0]);
});

it('stores the writes of onDead once there is room for them', async () => {
  const { client, queue, until } = await fullQueue([{ data: 1, group: 'a' }]);
  let runs = 0;
  queue.work(() => Promise.reject(new Error(`run ${(runs += 1)}`)), {
    ...quiet,
    attempts: 1,
    leaseMs: 2_000,
    onDead: (_, tx) => tx.increment('failures'),
  });
  await until(async () => (await queue.counts()).dead === 1);
  expect(await client.get('failures')).toBeUndefined();
  await client.delete('queue:ballast');
  await until(async () => (await queue.stats()).dead === 1);
  expect([runs, await client.get('failures')]).toEqual([1, '1']);
});
