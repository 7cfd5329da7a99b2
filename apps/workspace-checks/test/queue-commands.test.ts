/** `kv queue`, and the queues in `kv doctor`, on a test cluster. */
import { expect, it } from '@jest/globals';
import { RateLimitError } from '@kv/queue';

import { quiet, start } from './queue-cluster.js';

const fieldsOf = (text: string) =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => line.split('\t'));

const time = expect.stringMatching(/^\d{4}-.*Z$/);

it('kv queue lists the queues, and shows and retries dead jobs', async () => {
  const { cluster, queueOf, until, kv } = await start();
  expect((await kv('queue')).stdout).toBe('No queue has jobs or workers.\n');
  const client = cluster.client();
  await client.put('queue:length', '7');
  await queueOf(client.namespace('tenant', 7), 'own').add(0);
  await queueOf(client, 'mail-later').addMany([0, 1, 2].map((data) => ({ data, delayMs: 60_000 })));
  const queue = queueOf(client);
  await queue.addMany(['a', 'b'].map((id) => ({ data: { to: 'ada' }, id })));
  const worker = queue.work(() => Promise.reject(new Error('no \u001b[2J route')), { ...quiet, attempts: 1 });
  await until(async () => (await queue.counts()).dead === 2);
  await worker.close();

  expect((await kv('queue --limit 3')).stdout.split('\n').map((line) => line.split(/ {2,}/))).toEqual([
    ['QUEUE', 'WAITING', 'RUNNING', 'DELAYED', 'DEAD', 'WORKERS', 'OLDEST WAITING', 'STATE'],
    ['mail-later', '0', '0', '3+', '0', '0', '-', 'active'],
    ['mail', '0', '0', '0', '2', '0', '-', 'active'],
    [''],
  ]);
  expect(JSON.parse((await kv('queue --namespace tenant:7 own --json')).stdout)).toMatchObject([
    { name: 'own', waiting: 1 },
  ]);
  const [key, id, , ...rest] = (await kv('queue dead mail')).stdout.split('\n')[0]!.split('\t');
  expect([id, ...rest]).toEqual(['a', '1 attempt', 'Error: no \\x1b[2J route', '{"to":"ada"}']);
  expect(await kv(`queue retry mail ${key!}`)).toMatchObject({ code: 0, stdout: 'retried 1 job\n' });
  expect(await kv(`queue retry mail ${key!}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no such'),
  });
  expect((await kv('queue dead mial')).stderr).toContain('no queue named mial');
  expect(await kv('queue retry mail')).toMatchObject({ code: 2 });
  expect(await kv('queue retry mail --all')).toMatchObject({ code: 0, stdout: 'retried 1 job\n' });
  await until(async () => (await queue.counts()).waiting === 2);
  expect(await queue.counts()).toMatchObject({ delayed: 0, dead: 0 });
});

it('kv queue fails on a word that is neither a command nor a queue with keys', async () => {
  const { queueOf, kv } = await start();
  await queueOf().add(0);
  const refusal = { code: 2, stdout: '', stderr: expect.stringContaining('stop is neither a command') };
  expect(await kv('queue stop mail')).toMatchObject(refusal);
  expect(await kv('queue mail stop')).toMatchObject(refusal);
  expect(await kv('queue mai')).toMatchObject({ code: 2 });
  for (const line of ['queue mail', 'queue list empty', 'queue --namespace a list empty', 'queue dead empty'])
    expect([line, (await kv(line)).code]).toEqual([line, 0]);
});

it('kv queue pause stops a queue until kv queue resume', async () => {
  const { queueOf, until, kv } = await start();
  const queue = queueOf<string>();
  await queue.add('hello');
  expect(await kv('queue pause mail')).toEqual({ code: 0, stdout: 'paused mail\n', stderr: '' });
  const seen: string[] = [];
  queue.work((data) => void seen.push(data));
  await until(async () => (await queue.counts()).workers === 1);
  expect((await kv('queue')).stdout).toMatch(/^mail +1 +0 .* paused$/m);
  expect(seen).toEqual([]);
  expect(await kv('queue resume mail')).toEqual({ code: 0, stdout: 'resumed mail\n', stderr: '' });
  await until(() => seen.length === 1);
  expect((await kv('queue resume mail')).stdout).toBe('mail was not paused\n');
});

it('kv queue pauses one group, lists it, and resumes it only by its name', async () => {
  const { queueOf, until, kv } = await start();
  const queue = queueOf<string>();
  expect(await kv('queue pause mail --group acme:7')).toMatchObject({ code: 1 });
  await queue.addMany(['acme:7', 'other'].map((group) => ({ data: group, group })));
  expect((await kv('queue pause mail --group acme:7')).stdout).toBe('paused the group acme:7 of mail\n');
  expect(await kv('queue pause mail --group=')).toMatchObject({ code: 2 });
  const seen: string[] = [];
  queue.work((data) => void seen.push(data));
  await until(() => seen.length === 1);
  expect((await kv('queue resume mail')).stdout).toContain('need resume --group');
  expect((await kv('queue')).stdout).toMatch(/active\n\nQUEUE +PAUSED GROUP\nmail +acme:7\n$/);
  expect(JSON.parse((await kv('queue --json')).stdout)).toMatchObject([{ pausedGroups: ['acme:7'] }]);
  expect(seen).toEqual(['other']);
  expect((await kv('queue resume mail --group acme:7')).stdout).toBe('resumed the group acme:7 of mail\n');
  await until(() => seen.length === 2);
});

it('kv queue shows the wait after a RateLimitError, and resume ends it', async () => {
  const { queueOf, until, kv } = await start();
  const queue = queueOf();
  await queue.add(0);
  let runs = 0;
  queue.work(() => {
    if ((runs += 1) === 1) throw new RateLimitError(3_600_000);
  }, quiet);
  await until(async () => (await queue.stats()).rateLimitedMs > 0);
  expect((await kv('queue')).stdout).toContain('rate limited for');
  expect((await kv('queue resume mail')).stdout).toBe('resumed mail\n');
  await until(() => runs === 2);
});

it('kv queue fails on a mistyped name and writes nothing, unless a pause is forced', async () => {
  const { cluster, queueOf, kv } = await start();
  await queueOf().add(0);
  const refusal = { code: 1, stdout: '', stderr: expect.stringContaining('no queue named mai ') };
  for (const command of ['pause', 'resume', 'jobs', 'schedules'])
    expect(await kv(`queue ${command} mai`)).toEqual(refusal);
  expect(await kv('queue pause mail --namespace other')).toMatchObject({ code: 1 });
  expect(await kv('queue pause mail:job')).toMatchObject({ code: 2 });
  expect(await Array.fromAsync(cluster.client().keys())).toHaveLength(1);

  expect(await kv('queue pause new --force --namespace tenant:7')).toMatchObject({ code: 0 });
  expect(JSON.parse((await kv('queue --namespace tenant:7 --json')).stdout)).toMatchObject([
    { name: 'new', isPaused: true },
  ]);
});

it('kv queue jobs lists jobs by group and state, and prints control characters as text', async () => {
  const { queueOf, kv } = await start();
  await queueOf().addMany([
    { data: '\u009b2J', id: 'a\tb\n', group: '\u001b[2J', priority: 5 },
    { data: { to: 'ada' }, id: 'later', group: 'acme', delayMs: 3_600_000 },
    { data: 1, id: 'plain' },
  ]);
  const listed = async (flags: string) => fieldsOf((await kv(`queue jobs mail ${flags}`)).stdout);
  expect(await listed('--group acme')).toEqual([
    ['later', 'delayed', 'acme', 'priority 0', time, '0 attempts', '{"to":"ada"}'],
  ]);
  const waiting = await listed('--state waiting');
  expect(waiting.map((fields) => fields.length)).toEqual([7, 7]);
  expect(waiting.flat().join('')).not.toMatch(/\p{Cc}/u);
  expect(waiting.map((fields) => fields[2]).sort()).toEqual(['-', '\\x1b[2J']);
  expect(JSON.parse((await kv('queue jobs mail --group acme --json')).stdout)).toMatchObject({
    id: 'later',
    data: { to: 'ada' },
  });
  const cut = await kv('queue jobs mail --limit 2');
  expect([fieldsOf(cut.stdout).length, cut.stderr]).toEqual([2, expect.stringContaining('more than 2 jobs')]);
  expect(await kv('queue jobs mail --limit 3')).toMatchObject({ stderr: '' });
  expect(await kv('queue jobs mail --state dead')).toMatchObject({ stderr: 'the queue has no such jobs\n' });
  expect(await kv('queue jobs mail --state done')).toMatchObject({ code: 2 });
});

it('kv queue schedules lists the repeating jobs, and no other job with an id', async () => {
  const { queueOf, kv } = await start();
  const queue = queueOf();
  await queue.add(0, { id: 'once' });
  expect((await kv('queue schedules mail')).stderr).toBe('the queue has no repeating jobs\n');
  await queue.repeat('nightly', { cron: '30 2 * * *', timeZone: 'Europe/Berlin' }, 'sales', {
    group: 'acme',
  });
  expect(fieldsOf((await kv('queue schedules mail')).stdout)).toEqual([
    ['nightly', '30 2 * * *', 'Europe/Berlin', 'acme', 'priority 0', time, '"sales"'],
  ]);
});

it('kv doctor warns of each queue that is paused, has dead jobs, or has due jobs and no worker', async () => {
  const { cluster, queueOf, until, kv } = await start();
  const client = cluster.client();
  const failing = queueOf(client, 'failing');
  await failing.add(0);
  failing.work(() => Promise.reject(new Error('down')), { ...quiet, attempts: 1 });
  await until(async () => (await failing.counts()).dead === 1);
  await queueOf(client, 'alone').add(0, { group: 'acme' });
  await queueOf(client, 'fine').add(0, { delayMs: 3_600_000 });
  await queueOf(client, "it's;\u001b").pause();
  await queueOf(client.namespace('tenant'), 'own').pause();

  const { code, stdout } = await kv('doctor --timeout-ms 60000');
  expect([code, stdout.match(/^warning: .*queue.*/gm)]).toEqual([
    0,
    [
      'warning: the queue alone has due jobs and no worker',
      'warning: the queue failing has dead jobs',
      "warning: the queue it's;\\x1b is paused",
    ],
  ]);
  expect((await kv('doctor --timeout-ms 60000 --namespace tenant')).stdout).toContain(
    '`kv queue resume --namespace=tenant own`',
  );
});
