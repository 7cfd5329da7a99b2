/** Today's job queue beside the producers and workers of the last release, and on the keys that each release has stored. */
import { describe, expect, it, jest } from '@jest/globals';
import { Queue, RateLimitError } from '@kv/queue';
import { open } from '@kv/storage';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import {
  isInHistory,
  lastRelease,
  loadReleased,
  type Released,
  releases,
  releasesSince,
} from './released.js';
import { ampleMs, createStage } from './stage.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const dayMs = 86_400_000;
const yearly = { cron: '0 0 1 1 *' };
const ignore = (): void => undefined;

type Mails = Queue<string, string, string>;
type ReleasedQueue = Awaited<ReturnType<Released['loadQueue']>>;

/** Lets the release's queue write to the release's embedded store, and returns today's queue on that directory. */
async function reopened(commit: string, write: (queue: Mails, ofRelease: ReleasedQueue) => Promise<void>) {
  const released = await loadReleased(commit);
  const ofRelease = await released.loadQueue();
  const directory = await stage.directory();
  const before = await released.storage.open(directory);
  try {
    await write(new ofRelease.Queue(before, 'mail'), ofRelease);
  } finally {
    await before.close();
  }
  const store = await open(directory);
  stage.atEnd(() => store.close());
  return new Queue<string, string, string>(store, 'mail');
}

/** Runs one job at a time until this many have run, and returns their data. */
async function drain(queue: Mails, count: number): Promise<string[]> {
  const runs: string[] = [];
  const worker = queue.work((data) => {
    runs.push(data);
    return `sent ${data}`;
  });
  await eventually(`${count} jobs have run`, () => runs.length >= count).finally(() => worker.close());
  return runs;
}

/** Adds a job that fails, and waits until it is dead. */
async function bury(queue: Mails, options: Parameters<Mails['add']>[1]): Promise<void> {
  await queue.add('bounced', options);
  const worker = queue.work(() => Promise.reject(new Error('no such address')), {
    attempts: 1,
    onError: ignore,
  });
  await eventually('the job is dead', async () => (await Array.fromAsync(queue.dead())).length > 0);
  await worker.close();
}

(isInHistory(lastRelease) ? describe : describe.skip)(
  'a queue that the last release shares (needs the git history)',
  () => {
    async function sharedQueues() {
      const { client: ofRelease, loadQueue } = await loadReleased(lastRelease);
      const queues = { released: (await loadQueue()).Queue, today: Queue };
      const { endpoints } = await stage.cluster({ nodes: 1 });
      function connect(release: 'released' | 'today') {
        const client =
          release === 'today'
            ? stage.client(endpoints)
            : new ofRelease.KvClient([...endpoints], { timeoutMs: ampleMs });
        stage.atEnd(() => client.close());
        const queue: Mails = new queues[release](client, 'mail');
        return { client, queue };
      }
      return { released: connect('released').queue, today: connect('today').queue, connect };
    }

    it.each([
      ['today', 'released'],
      ['released', 'today'],
    ] as const)(
      'takes pauses, priorities and cancellations from a producer of %s to a worker of %s, and results back',
      async (producing, working) => {
        const { [producing]: producer, [working]: consumer } = await sharedQueues();
        const runs: string[] = [];
        await producer.pause();
        await producer.add('grouped', { id: 'grouped', group: 'a', keepResultMs: dayMs });
        await producer.add('urgent', { priority: 1 });
        const worker = consumer.work(
          async (data, { signal }) => {
            runs.push(data);
            if (data === 'endless') await new Promise((resolve) => signal.addEventListener('abort', resolve));
            return `sent ${data}`;
          },
          { onError: ignore },
        );
        stage.atEnd(() => worker.close({ timeoutMs: 1_000 }));
        await eventually('the worker is known', async () => (await producer.stats()).workers.length === 1);
        expect(runs).toEqual([]);
        expect(await consumer.add('again', { id: 'grouped' })).toBe(false);

        await producer.resume();
        expect(await producer.result('grouped')).toBe('sent grouped');
        await producer.add('endless', { id: 'endless' });
        await eventually('the endless job runs', () => runs.includes('endless'));
        await producer.add('last', { id: 'last', keepResultMs: dayMs });
        await producer.cancel('endless');

        expect(await producer.result('last')).toBe('sent last');
        expect(runs).toEqual(['urgent', 'grouped', 'endless', 'last']);
      },
    );

    it.each([undefined, 'ordered'])(
      'lets a worker of the last release run a job of the group %s that waits by itself after its refusals',
      async (group) => {
        const { released, today } = await sharedQueues();
        const options = { groupConcurrency: 1, onError: ignore };
        await released.add('large', { id: 'large', group, keepResultMs: dayMs });
        const closed = Promise.withResolvers();
        const refusing = today.work((_, { refusals }) => {
          if (refusals === 2) closed.resolve(refusing.close());
          throw new RateLimitError(0);
        }, options);
        await closed.promise;

        const worker = released.work((_, { attempt }) => `attempt ${attempt}`, options);
        stage.atEnd(() => worker.close());
        expect(await today.result('large')).toBe('attempt 1');
      },
    );

    it('hands a job on between lost workers of both releases, and counts its attempts', async () => {
      const { released, today, connect } = await sharedQueues();
      await today.add('crash', { id: 'crash', keepResultMs: dayMs });
      const seen: unknown[] = [];
      for (const release of ['released', 'today', 'today'] as const) {
        const { client, queue } = connect(release);
        await new Promise((started) =>
          queue.work(() => new Promise(() => started(0)), { leaseMs: 2_000, onError: ignore }),
        );
        await client.close();
        seen.push((await released.get('crash'))?.attempt);
      }

      const worker = released.work((_, { attempt }) => `attempt ${attempt}`);
      stage.atEnd(() => worker.close());
      expect([...seen, await today.result('crash')]).toEqual([1, 2, 3, 'attempt 4']);
    });

    it('lets a producer of the last release see a dead job whose id is kept, and use that id again', async () => {
      const { released, today } = await sharedQueues();
      await bury(today, { id: 'bounced', keepIdMs: dayMs });

      expect(await released.get('bounced')).toMatchObject({ state: 'dead', attempt: 1 });
      expect(await released.add('again', { id: 'bounced' })).toBe(true);
      expect(await drain(today, 1)).toEqual(['again']);
    });

    it('lets the last release add and run jobs of groups that are paused or limited today', async () => {
      const { released, today } = await sharedQueues();
      const groups = ['paused', 'rated', 'refused'];
      await today.pause({ group: 'paused' });
      for (const group of [...groups, 'rated']) await released.add(group, { group });
      const runs: string[] = [];
      const limited = today.work(
        (data, { group }) => {
          runs.push(data);
          if (group === 'refused') throw new RateLimitError(dayMs, { group });
          return data;
        },
        { groupRate: (group) => (group === 'rated' ? { max: 1, perMs: dayMs } : undefined) },
      );
      await eventually('two groups are limited', () => runs.length === 2);
      await limited.close();

      expect(await released.stats()).toMatchObject({ isPaused: false, rateLimitedMs: 0 });
      expect((await drain(released, 3)).sort()).toEqual(groups);
    });

    it("keeps a group's order on workers of both releases", async () => {
      const { released, today } = await sharedQueues();
      const jobs = range(20).map(String);
      const runs: string[] = [];
      const options = { concurrency: 4, groupConcurrency: 1 };
      const send = async (data: string): Promise<string> => {
        runs.push(`begin ${data}`);
        await today.stats();
        runs.push(`end ${data}`);
        return data;
      };
      for (const worker of [released.work(send, options), today.work(send, options)])
        stage.atEnd(() => worker.close());
      await eventually('both workers are known', async () => (await today.stats()).workers.length === 2);

      for (const data of jobs) await today.add(data, { group: 'a' });

      await eventually('all jobs have run', () => runs.length >= 2 * jobs.length);
      expect(runs).toEqual(jobs.flatMap((data) => [`begin ${data}`, `end ${data}`]));
    });
  },
);

(isInHistory(releases['0.16']) ? describe : describe.skip)('a stored queue (needs the git history)', () => {
  it.each(releasesSince('0.16'))(
    'of release $version keeps its jobs, ids, schedules and dead jobs',
    async ({ commit }) => {
      const queue = await reopened(commit, async (before) => {
        await bury(before, { id: 'bounced' });
        await before.add('plain', { id: 'plain', keepIdMs: dayMs });
        await before.add('tomorrow', { id: 'tomorrow', delayMs: dayMs });
        await before.repeat('yearly', yearly, 'greeting');
      });

      expect(await drain(queue, 1)).toEqual(['plain']);
      expect(await queue.add('again', { id: 'plain' })).toBe(false);
      expect(await queue.get('tomorrow')).toMatchObject({ state: 'delayed' });
      expect(await Array.fromAsync(queue.schedules())).toMatchObject([{ id: 'yearly', data: 'greeting' }]);
      expect(await Array.fromAsync(queue.dead())).toMatchObject([
        { id: 'bounced', data: 'bounced', error: expect.stringContaining('no such address') },
      ]);
    },
  );

  it.each(releasesSince('0.17'))(
    'of release $version keeps its groups, priorities, results, pause and rate limit',
    async ({ commit }) => {
      const queue = await reopened(commit, async (before, ofRelease) => {
        await before.add('early', { id: 'early', group: 'a', keepResultMs: dayMs });
        await drain(before, 1);
        await bury(before, { id: 'bounced', group: 'b', priority: -1, keepResultMs: dayMs });
        await before.add('grouped', { id: 'grouped', group: 'a', keepResultMs: dayMs });
        const worker = before.work(() => Promise.reject(new ofRelease.RateLimitError(dayMs)));
        await eventually('the queue waits', async () => (await before.stats()).rateLimitedMs > 0);
        await worker.close();
        await before.pause();
        await before.add('urgent', { priority: 1 });
        await before.repeat('yearly', yearly, 'greeting', { group: 'c', priority: 2 });
      });

      const { isPaused, rateLimitedMs } = await queue.stats();
      expect([isPaused, rateLimitedMs > dayMs / 2]).toEqual([true, true]);
      expect(await queue.result('early')).toBe('sent early');
      await expect(queue.result('bounced')).rejects.toMatchObject({ reason: 'dead' });
      expect(await queue.add('again', { id: 'grouped' })).toBe(false);
      expect(await Array.fromAsync(queue.schedules())).toMatchObject([{ group: 'c', priority: 2 }]);
      const dead = await Array.fromAsync(queue.dead());
      expect(dead).toMatchObject([{ id: 'bounced', group: 'b', priority: -1 }]);

      await queue.retryDead(dead[0]!.key);
      await queue.resume();
      expect(await drain(queue, 3)).toEqual(['urgent', 'grouped', 'bounced']);
      expect(await queue.result('grouped')).toBe('sent grouped');
    },
  );
});
