import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Grants } from '@kv/access';
import { Queue } from '@kv/queue';
import { createSeededRandom } from '@kv/testing';

import { LocalStore } from '../src/http/local-store.js';
import { UserReads } from '../src/http/user-reads.js';
import type { CallContext, NodeServices } from '../src/index.js';
import { type InMemoryCluster, startInMemoryCluster, until } from './in-memory-cluster.js';
import { clock, sleep, timers } from './virtual-time.js';

const ports = { clock, timers, random: createSeededRandom(1) };

let cluster: InMemoryCluster;
let store: LocalStore;
let reads: UserReads;
/** The ranges and the measurements of usage that the console has made. */
let calls: Record<'range' | 'usage', number>;
let delaysMs: Record<'range' | 'usage', number>;

beforeEach(async () => {
  cluster = await startInMemoryCluster(4);
  const services = cluster.services('a');
  calls = { range: 0, usage: 0 };
  delaysMs = { range: 0, usage: 0 };
  const range: NodeServices['kv']['range'] = async (...asked) => {
    calls.range += 1;
    await sleep(delaysMs.range);
    return services.kv.range(...asked);
  };
  const usage: NodeServices['cluster']['usage'] = async (...asked) => {
    calls.usage += 1;
    await sleep(delaysMs.usage);
    return services.cluster.usage(...asked);
  };
  const counted = { kv: { ...services.kv, range }, cluster: { ...services.cluster, usage } };
  reads = new UserReads({ ...ports, services: counted });
  store = new LocalStore({ kv: services.kv, timers, context: ops });
});

afterEach(async () => {
  reads.close();
  await cluster.stop();
});

function as(name: string, rights: ConstructorParameters<typeof Grants>[0]): CallContext {
  const identity = { kind: 'user', name, grants: new Grants(rights) } as const;
  return {
    principal: { identity: () => identity },
    signal: new AbortController().signal,
    metadata: new Map(),
  };
}

const ops = as('ops', { admin: [''] });
const queue = (name: string) => new Queue(store, name, ports);
/** A new job may be due only in the next millisecond. */
const addJob = (options = {}) =>
  queue('mail')
    .add({}, options)
    .then(() => sleep(1));
const namesFor = async (user: CallContext) => [...(await reads.queues(user))!.queues.keys()];

it('makes no range in a cluster without queues, even for a queue that is asked for by name', async () => {
  await store.put('user:1', 'ada');
  expect([await namesFor(ops), await reads.queue('mail', ops)]).toEqual([[], undefined]);
  expect(calls).toEqual({ range: 0, usage: 1 });

  await addJob();
  await until(async () => (await namesFor(ops)).includes('mail'));
  expect(calls.range).toBeGreaterThan(0);
});

it('looks only once a minute for a first queue if the nodes take long to walk their keys', async () => {
  delaysMs.usage = 2_000;
  for (let second = 0; second < 100; second += 1) await reads.queues(ops).then(() => sleep(1_000));
  expect(calls.usage).toBe(2);
});

it('reads every ten seconds while consoles poll, and nothing once they are closed', async () => {
  await addJob();
  const poll = () => Promise.all([reads.queues(ops), reads.queue('mail', ops), reads.queue('mail', ops)]);
  await poll();
  const { range: rangesOfOneRead } = calls;
  for (let second = 0; second < 25; second += 1) await sleep(1_000).then(poll);
  expect(calls).toEqual({ range: 3 * rangesOfOneRead, usage: 1 });

  await sleep(60_000);
  expect(calls.range).toBe(3 * rangesOfOneRead);
  // The node has forgotten that there are queues.
  await poll();
  expect(calls.usage).toBe(2);
});

it('shows each user only the queues that this user may read now', async () => {
  await Promise.all(['billing', 'mail', 'reports'].map((name) => queue(name).pause()));
  expect(await namesFor(ops)).toEqual(['billing', 'mail', 'reports']);
  expect(await reads.queue('billing', ops)).toMatchObject({ isPaused: true });

  for (const name of ['mailer', 'ops']) {
    const narrow = as(name, { read: ['queue:mail:'] });
    expect([await namesFor(narrow), await reads.queue('billing', narrow)]).toEqual([['mail'], undefined]);
  }
  expect(await reads.queues(as('monitor', {}))).toEqual({ queues: new Map() });
});

it('measures the memory of only the keys that a user may read', async () => {
  await Promise.all(['cart:1', 'user:1'].map((key) => store.put(key, '')));
  const keysFor = async (user: CallContext) => (await reads.usage(user))!.total!.keys;
  expect([await keysFor(ops), await keysFor(as('shop', { read: ['cart:'] }))]).toEqual([2, 1]);
});

it('writes nothing for looking, and counts it neither as load nor as errors', async () => {
  await addJob({ group: 'acme' });
  const operations = async () => (await cluster.services('a').cluster.vitals({}, ops)).operations;
  const before = await operations();
  for (const user of [ops, as('reader', { read: ['queue:mail:'] })])
    expect(await reads.queue('mail', user)).toMatchObject({ counts: { waiting: 1 } });
  expect(await operations()).toEqual(before);
});

it('counts no error for a range that it has given up', async () => {
  await addJob();
  await reads.queues(ops);
  const operations = async () => (await cluster.services('a').cluster.vitals({}, ops)).operations;
  const before = await operations();
  delaysMs.range = 6_000;
  await expect(reads.queue('mail', ops)).rejects.toMatchObject({ code: 'timeout' });
  await sleep(2_000);
  expect(await operations()).toEqual(before);
});

it('changes a queue only with the permission, and shows the change at once', async () => {
  await addJob();
  const pause = { name: 'mail', action: 'pause' } as const;
  await expect(reads.change(pause, as('other', { read: [''], write: ['queue:sms:'] }))).rejects.toMatchObject(
    {
      code: 'permission-denied',
      outcome: 'not-applied',
    },
  );
  expect(await reads.queue('mail', ops)).toMatchObject({ isPaused: false });

  await reads.change(pause, ops);
  expect(await reads.queue('mail', ops)).toMatchObject({ isPaused: true });
  expect((await reads.queues(ops))!.queues.get('mail')).toMatchObject({ isPaused: true });
});

it('pages through the keys between the bounds of a range, within its namespace', async () => {
  const inner = store.namespace('ü');
  const keys = Array.from({ length: 1_100 }, (_, index) => `k${1_000 + index}`);
  await Promise.all([store.put('ü;', 0), inner.put('l', 0)]);
  for (const part of [keys.slice(0, 550), keys.slice(550)])
    await store.transaction((tx) => part.forEach((key) => inner.in(tx).put(key, key)));
  const ranges = [
    { prefix: 'k' },
    { gt: 'k1000', limit: 2 },
    { gte: 'k2099' },
    { lt: 'k1001' },
    { gt: 'l', lt: 'k' },
  ];
  expect(await Promise.all(ranges.map((range) => Array.fromAsync(inner.keys(range))))).toEqual([
    keys,
    ['k1001', 'k1002'],
    ['k2099', 'l'],
    ['k1000'],
    [],
  ]);
});

it('runs a transaction again if a key that it has read was written or created meanwhile', async () => {
  const seen: unknown[] = [];
  await store.transaction(async (attempt) => {
    const tx = store.in(attempt);
    seen.push(await tx.get('read'));
    if (seen.length < 3) await store.put('read', seen.length);
    tx.put('written', (await tx.get('read')) ?? 0);
  });
  expect([seen, (await store.getEntry('written'))!.value]).toEqual([[undefined, 1, 2], 2]);
});

it('reads the queues while a node is down', async () => {
  await addJob();
  await cluster.node('d').stop();
  expect(await reads.queue('mail', ops)).toMatchObject({ counts: { waiting: 1 } });
});

it('keeps no overview waiting for a slow read, gives that read up, and then rests for longer', async () => {
  await Promise.all(Array.from({ length: 20 }, (_, index) => queue(`tenant${index}`).pause()));
  delaysMs.range = 200;
  expect(await reads.queues(ops)).toBeUndefined();
  await sleep(5_000);
  const { queues, failure } = (await reads.queues(ops))!;
  expect([queues.has('tenant0'), failure]).toEqual([true, 'that takes more than 5000 ms']);

  const { range } = calls;
  await sleep(15_000);
  await reads.queues(ops);
  await sleep(1_000);
  expect(calls.range).toBe(range);
  expect(queues.has('tenant9')).toBe(false);
  expect(await reads.queue('tenant9', ops)).toMatchObject({ isPaused: true });
});

it('shows the schedules that it finds while it still waits for the counts', async () => {
  await queue('mail').repeat('weekly', { cron: '0 8 * * 1' }, {});
  for (const part of ['a', 'b', 'c', 'd', 'e', 'f'])
    await store.transaction((tx) => {
      for (let index = 0; index < 700; index += 1) store.in(tx).put(`queue:mail:id:${part}${index}`, {});
    });
  await reads.queues(ops);
  delaysMs.range = 400;
  expect((await reads.queue('mail', ops))!.schedules.rows).toMatchObject([{ id: 'weekly' }]);
});

it('lists the first fifty schedules, and cuts their data', async () => {
  const mail = queue('mail');
  const repeat = (index: number) => mail.repeat(`job${index + 10}`, { cron: '0 0 1 1 *' }, 'x'.repeat(5_000));
  for (let index = 0; index <= 50; index += 1) await repeat(index);
  const { rows, isComplete } = (await reads.queue('mail', ops))!.schedules;
  expect([rows.length, isComplete, rows[0]!.data]).toEqual([
    50,
    false,
    `"${'x'.repeat(4_095)}… (906 more characters)`,
  ]);
});
