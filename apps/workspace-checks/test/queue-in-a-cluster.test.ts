/** The job queue on a test cluster: schedules, full nodes, eviction and restores. */
import { expect, it } from '@jest/globals';
import type { KvError } from '@kv/client';
import type { Queue, QueueStore } from '@kv/queue';

import { quiet, start } from './queue-cluster.js';

it('fires a repeating job once among three processes, once for missed times, and no more after cancel', async () => {
  const { cluster, queueOf, until } = await start();
  const hourMs = 3_600_000;
  await cluster.advanceTime(hourMs - (cluster.clock.nowMs() % hourMs) + 60_000);
  const queues = [queueOf<string>(), queueOf<string>(), queueOf<string>()];
  const fired: [string, number][] = [];
  await Promise.all(queues.map((queue) => queue.repeat('report', { cron: '0 * * * *' }, 'old')));
  for (const queue of queues) queue.work((data, { dueAtMs }) => fired.push([data, dueAtMs % hourMs]), quiet);
  const fireAfter = async (ms: number) => {
    const count = fired.length;
    await cluster.advanceTime(ms);
    await until(async () => fired.length > count && (await queues[0]!.counts()).delayed === 1);
  };
  await fireAfter(hourMs);
  await queues[1]!.repeat('report', { cron: '0 * * * *' }, 'new');
  await fireAfter(5 * hourMs);
  expect(fired).toEqual([
    ['old', 0],
    ['new', 0],
  ]);
  expect(await queues[2]!.cancel('report')).toBe(true);
  expect(await queues[2]!.counts()).toMatchObject({ waiting: 0, running: 0, delayed: 0 });
});

it.each([
  ['memory', { memoryBytesMax: 4 << 20 }],
  ['quota', { quotas: { 'queue:': 500_000 } }],
])('drains a queue that has filled the %s, with retries and dead jobs among its jobs', async (_, options) => {
  const { queueOf, until } = await start(options);
  const queue = queueOf<[number, string]>();
  let added = 0;
  let refusal: unknown;
  while (refusal === undefined) {
    await queue.add([added, 'x'.repeat(20_000)], added % 2 === 0 ? {} : { id: String(added) }).then(
      () => (added += 1),
      (error: unknown) => (refusal = error),
    );
  }
  expect(refusal).toMatchObject({ code: 'memory-full' });
  const runs: number[] = [];
  queue.work(
    ([number], { attempt }) => {
      // The refused job may have been stored by some replica.
      if (number < added) runs.push(number);
      if (number === 0 || (number === 1 && attempt === 1)) throw new Error(String(number));
    },
    { ...quiet, leaseMs: 2_000, backoffMs: (_, error) => ((error as Error).message === '0' ? undefined : 0) },
  );
  await until(async () => {
    const { waiting, running, delayed } = await queue.counts();
    return waiting + running + delayed === 0;
  });
  expect([new Set(runs).size, runs.length, (await queue.counts()).dead]).toEqual([added, added + 1, 1]);
});

it.each([
  ['memory', { memoryBytesMax: 1 << 20 }],
  ['quota', { quotas: { 'queue:': 300_000 } }],
  ['quota of six nodes', { quotas: { 'queue:': 150_000 }, nodes: 6 }],
])(
  'completes each job at its first attempt in a full %s, if it writes less than its size',
  async (_, options) => {
    const { cluster, queueOf, until } = await start(options);
    const [client, queue] = [cluster.client(), queueOf<[number, string]>()];
    const count = 8;
    for (let number = 0; number < count; number += 1)
      await queue.add([number, 'x'.repeat(2_000)], number % 2 === 0 ? {} : { id: String(number) });
    // This keeps the store full while the queue drains.
    for (let index = 0; index < ('nodes' in options ? 12 : 1); index += 1)
      await client.put(`queue:ballast:${index}`, 'x'.repeat('nodes' in options ? 200_000 : 1 << 20), {
        consistency: 'all',
        ignoreQuota: true,
      });
    await expect(queue.add([count, ''])).rejects.toMatchObject({ code: 'memory-full' });
    const errors: unknown[] = [];
    queue.work(([number], job) => job.complete((tx) => tx.put(`queue:result:${number}`, 'r'.repeat(1_950))), {
      attempts: 1,
      concurrency: 4,
      onError: (error) => errors.push(error),
    });
    const results = async () => (await Array.fromAsync(client.keys({ prefix: 'queue:result:' }))).length;
    await until(async () => errors.length > 0 || (await results()) === count);
    expect(errors).toEqual([]);
  },
);

it.each(['succeeds', 'dies'])(
  'goes on with a schedule whose run %s in a full store, and fires once for the missed times',
  async (fate) => {
    const { cluster, queueOf, until } = await start({ quotas: { 'queue:': 200_000 } });
    const [client, queue, hourMs] = [cluster.client(), queueOf(), 3_600_000];
    const firstMs = (Math.floor(cluster.clock.nowMs() / hourMs) + 2) * hourMs;
    await cluster.advanceTime(firstMs - cluster.clock.nowMs() - 60_000);
    await queue.repeat('report', { cron: '0 * * * *' }, 'x'.repeat(21_000));
    let fillers = 0;
    while (await client.put(`queue:filler:${fillers}`, 'x'.repeat(20_000)).catch(() => false)) fillers += 1;
    await cluster.advanceTime(120_000);
    const hours: number[] = [];
    const codes: unknown[] = [];
    const work = () =>
      queueOf().work(
        (_, { dueAtMs }) => {
          if (hours.push((dueAtMs - firstMs) / hourMs) === 1 && fate === 'dies') throw new Error('down');
        },
        { attempts: 1, leaseMs: 10 * hourMs, onError: (error) => codes.push((error as KvError).code) },
      );
    const worker = work();
    await until(() => codes.includes('memory-full'));
    await worker.close();
    await cluster.advanceTime(3 * hourMs);
    await client.clear({ prefix: 'queue:filler:' });
    await until(() => client.put('queue:room', 'x'.repeat(20_000)).catch(() => false));
    work();
    await until(async () => hours.length > 1 && (await queue.counts()).delayed === 1);
    expect([hours, (await queue.counts()).dead]).toEqual([[0, 1], fate === 'dies' ? 1 : 0]);
  },
);

it('lists, removes and retries dead jobs that have filled the quota', async () => {
  const { queueOf, until } = await start({ quotas: { 'queue:': 200_000 } });
  const queue = queueOf<string>();
  const add = (id: number) => queue.add('x'.repeat(20_000), { id: String(id) }).catch(() => false);
  let added = 0;
  while (await add(added)) added += 1;
  const failing = queue.work(() => Promise.reject(new Error('down')), { ...quiet, attempts: 1 });
  await until(async () => (await queue.counts()).dead === added);
  await failing.close();
  const [first, ...others] = await Array.fromAsync(queue.dead());
  expect(first).toMatchObject({ id: '0', error: expect.stringContaining('too full') });
  for (const { key } of others) expect(await queue.retryDead(key)).toBe(true);
  expect(await queue.removeDead(first!.key)).toBe(true);
  let runs = 0;
  queue.work(() => (runs += 1), quiet);
  await until(() => runs === added - 1);
  await until(() => add(0));
  expect(await queue.counts()).toMatchObject({ dead: 0 });
});

it.each([
  ['q', ''],
  ['queue:mail:job:1', ''],
  ['tenant:', 'tenant'],
])(
  'refuses jobs under --evict-prefix %s, beside a silent node, and still drains',
  async (prefix, namespace) => {
    const [plain, { cluster, queueOf, until }] = [await start(), await start({ evictPrefixes: [prefix] })];
    const inNamespace = (store: QueueStore) => (namespace === '' ? store : store.namespace(namespace));
    await plain.queueOf(inNamespace(plain.cluster.client())).add('stored before');
    const client = cluster.client();
    await client.putMany(plain.cluster.client().scan());
    cluster.cutOff('c');
    const queue = queueOf(inNamespace(client));
    const refusal = {
      reason: 'queue-evictable',
      outcome: 'not-applied',
      message: expect.stringContaining(prefix),
    };
    await expect(queue.add(1)).rejects.toMatchObject(refusal);
    await expect(queue.addMany([{ data: 1 }])).rejects.toMatchObject(refusal);
    await expect(queue.repeat('tick', { cron: '@daily' }, 1)).rejects.toMatchObject(refusal);
    await client.transaction((tx) => expect(queue.in(tx).add(1)).rejects.toMatchObject(refusal));
    const seen: unknown[] = [];
    const worker = queue.work((data) => seen.push(data), { onError: (error) => seen.push(error) });
    await until(() => seen.length === 2);
    await worker.close();
    expect(seen).toEqual([expect.objectContaining(refusal), 'stored before']);
    expect(await Array.fromAsync(client.keys())).toEqual([]);
    expect(await queueOf(client.namespace('safe')).add(1)).toBe(true);
  },
);

it('restores each job of a busy queue either unfinished, or finished with its effect', async () => {
  const source = await start();
  const client = source.cluster.client();
  const queue = source.queueOf<number>(client);
  const numbers = Array.from({ length: 200 }, (_, number) => number);
  await queue.addMany(numbers.map((data) => ({ data, id: String(data) })));
  const { promise: isExported, resolve } = Promise.withResolvers<undefined>();
  const work = (queue: Queue<number>) =>
    queue.work(
      async (number, job) => {
        if (number >= 190) await isExported;
        await job.complete(async (tx) =>
          tx.put(`effect:${number}`, `${(await tx.get(`effect:${number}`)) ?? ''}x`),
        );
      },
      { concurrency: 10, leaseMs: 2_000 },
    );
  work(queue);
  await source.until(() => client.has('effect:20'));
  const { stdout: backup } = await source.kv('export');
  resolve(undefined);

  const target = await start();
  expect(await target.kv('import', backup)).toMatchObject({ code: 0 });
  const restored = target.cluster.client();
  const count = async (prefix: string) => (await Array.fromAsync(restored.keys({ prefix }))).length;
  expect((await count('effect:')) + (await count('queue:mail:job:'))).toBe(200);
  await target.cluster.advanceTime(4_000);
  work(target.queueOf<number>(restored));
  await target.until(async () => (await count('queue:mail:job:')) === 0);
  expect(await Array.fromAsync(restored.values({ prefix: 'effect:' }))).toEqual(numbers.map(() => 'x'));
});
