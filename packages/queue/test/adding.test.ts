import { expect, it } from '@jest/globals';
import { z } from 'zod';

import { Queue } from '../src/index.js';
import { nextTimeOf } from '../src/stored/schedule.js';
import { embeddedQueue, until } from './embedded.js';

it.each([
  [{ delayMs: -1 }, /^delayMs/],
  [{ delayMs: NaN }, /^delayMs/],
  [{ delay: 5 }, /did you mean delayMs/],
  [{ id: '' }, /^id/],
  [{ id: 'x'.repeat(513) }, /512 bytes/],
  [{ atMs: 1_800_000_000 }, /Unix milliseconds/],
  [{ atMs: 2e12, delayMs: 1 }, /only one/],
  [{ keepIdMs: 5 }, /needs an id/],
])(
  'refuses the options %j with their cause, and adds no job of that call',
  async (options: object, message) => {
    const { queue, store } = await embeddedQueue();
    const refusal = {
      code: 'invalid-argument',
      outcome: 'not-applied',
      message: expect.stringMatching(message),
    };
    await expect(queue.add(1, options)).rejects.toMatchObject(refusal);
    await expect(queue.addMany([{ data: 1 }, { data: 2, ...options }])).rejects.toMatchObject(refusal);
    expect([...store.keys()]).toEqual([]);
  },
);

it('refuses data that is too large, that JSON would change, or that does not fit the schema', async () => {
  const { queue, store } = await embeddedQueue();
  await expect(queue.add('é'.repeat(600_000))).rejects.toThrow('1200002 bytes, 1048576 are allowed');
  await expect(queue.add({ at: new Date(0) })).rejects.toThrow('value.at');
  const typed = new Queue(store, 'typed', { schema: z.object({ to: z.string() }) });
  await expect(typed.add({ to: 7 } as never)).rejects.toThrow('value.to');
});

it.each([
  [{ cron: '61 * * * *' }, /^cron.*61/],
  [{ cron: '0 0 30 2 *' }, /no time in the future/],
  [{ cron: '* * * * *', timeZone: 'Berlin' }, /^timeZone/],
  [{ cron: '* * * * *', timeZone: '' }, /^timeZone/],
  [{ cron: '* * * * *', timeZone: 'BST' }, /^timeZone.*IANA/],
  [{ cron: '* * * * *', timeZone: 'ist' }, /^timeZone.*IANA/],
  [{ cron: '0 10 * * ? *' }, /EventBridge/],
  [{ cron: '0 10 ? * MON *' }, /EventBridge/],
  [{ cron: '* * * * *', timezone: 'UTC' }, /did you mean timeZone/],
])('refuses the schedule %j with its cause', async (schedule, message) => {
  const { queue } = await embeddedQueue();
  await expect(queue.repeat('tick', schedule, 0)).rejects.toThrow(message);
});

it.each([
  { cron: '0 0 10 * * ?', timeZone: 'UTC' },
  { cron: '0 0 10 ? * MON', timeZone: 'CET' },
  { cron: '0 10 * * ?', timeZone: 'utc' },
  { cron: '0 0 10 * * ? *', timeZone: 'Etc/GMT+1' },
])('accepts the schedule %j', async (schedule) => {
  const { queue } = await embeddedQueue();
  await queue.repeat('tick', schedule, 0);
  expect(await queue.counts()).toMatchObject({ delayed: 1 });
});

it('finds the next time of a stored schedule that repeat would refuse', () => {
  const nextMs = nextTimeOf({ cron: '0 10 * * ? *', timeZone: 'BST' }, Date.parse('2027-06-01T06:30Z'));
  expect(nextMs).toBe(Date.parse('2027-06-01T07:10Z'));
});

it.each([{ concurrency: 0 }, { concurency: 2 }, { leaseMs: 5 }, { attempts: 1.5 }])(
  'refuses a worker with %j',
  async (options) => {
    const { queue } = await embeddedQueue();
    expect(() => queue.work(() => undefined, options)).toThrow(Object.keys(options)[0]);
  },
);

it('adds one job for an id, also if the calls are concurrent, in one bulk or in one transaction', async () => {
  const { queue, store } = await embeddedQueue();
  const twice = (add: () => Promise<boolean>) => Promise.all([add(), add()]);
  expect(await twice(() => queue.add(1, { id: 'a' }))).toEqual([true, false]);
  expect(await queue.addMany(['a', 'b', 'b'].map((id) => ({ data: 2, id })))).toEqual([false, true, false]);
  expect(await store.transaction((tx) => twice(() => queue.in(tx).add(3, { id: 'c' })))).toEqual([
    true,
    false,
  ]);
  expect(await queue.counts()).toMatchObject({ waiting: 3 });
});

it('frees an id when its job ends or is cancelled, unless keepIdMs keeps it', async () => {
  const { queue } = await embeddedQueue();
  await queue.addMany([
    { data: 0, id: 'ended' },
    { data: 0, id: 'kept', keepIdMs: 60_000 },
    { data: 0, id: 'cancelled', delayMs: 60_000 },
  ]);
  expect([await queue.cancel('cancelled'), await queue.cancel('cancelled')]).toEqual([true, false]);
  let runs = 0;
  const worker = queue.work(() => (runs += 1));
  await until(() => runs === 2);
  await worker.close();
  const again = ['ended', 'kept', 'cancelled'].map((id) => ({ data: 0, id }));
  expect(await queue.addMany(again)).toEqual([true, false, true]);
});

it('adds no job if its transaction throws', async () => {
  const { queue, store } = await embeddedQueue();
  const declined = store.transaction(async (tx) => {
    await queue.in(tx).add(1, { id: 'a' });
    throw new Error('declined');
  });
  await expect(declined).rejects.toThrow('declined');
  expect([...store.keys()]).toEqual([]);
});

it('does not let a repeating job replace another job with its id', async () => {
  const { queue } = await embeddedQueue();
  await queue.add(1, { id: 'a', delayMs: 60_000 });
  await expect(queue.repeat('a', { cron: '@daily' }, 2)).rejects.toThrow('cancel it first');
});

it.each([
  ['30 2 * * *', ['03-28T01:00', '03-29T00:30'], ['10-31T00:30', '11-01T01:30']],
  ['30 2,14 * * *', ['03-28T01:00', '03-28T12:30'], ['10-31T00:30', '10-31T13:30']],
  ['30 2-3 * * *', ['03-28T01:00', '03-28T01:30'], ['10-31T00:30', '10-31T02:30']],
  ['30 * * * *', ['03-28T00:30', '03-28T01:30'], ['10-31T00:30', '10-31T01:30']],
])("fires each time of '%s' once when summer time begins and ends", (cron, begins, ends) => {
  const schedule = { cron, timeZone: 'Europe/Berlin' };
  const twoAfter = (date: string) => {
    const first = nextTimeOf(schedule, Date.parse(date))!;
    return [first, nextTimeOf(schedule, first + 1)!].map((ms) => new Date(ms).toISOString().slice(5, 16));
  };
  expect([twoAfter('2027-03-28T00:00Z'), twoAfter('2027-10-31T00:00Z')]).toEqual([begins, ends]);
});
