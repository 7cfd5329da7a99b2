/** Two teams share a cluster with TLS and users. The job of one floods it, and the other does not notice. The tests build on each other. */
import { readFile } from 'node:fs/promises';

import { beforeAll, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { kvEnvironment, runKv } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

type User = 'ops' | 'shop' | 'reports';

const stage = createStage();
const row = 'r'.repeat(2_000);
const orders = range(2_000).map((index) => `shop:order:${index}`);
let cluster: SecuredCluster;
let tokens: Record<User, string>;
let shop: KvClient;
let reports: KvClient;
let backup: string;

beforeAll(async () => {
  const security = await trialSecurity(stage);
  const addUser = async (name: string): Promise<string> => {
    const rights = ['--read', `${name}:`, '--write', `${name}:`];
    return (await runKv(['users', 'add', security.path('users.yaml'), name, ...rights])).stdout;
  };
  tokens = { ops: security.token, shop: await addUser('shop'), reports: await addUser('reports') };
  backup = security.path('backup.jsonl');
  const extraFlags = ['--memory-limit=16000000', '--quota=reports:=6000000'];
  cluster = await startSecuredCluster(stage, { security, extraFlags });
  const clientOf = (user: User) => stage.client(cluster.endpoints, credentialsOf(user));
  [shop, reports] = [clientOf('shop'), clientOf('reports')];
});

const credentialsOf = (user: User) => ({ ...cluster.credentials, token: tokens[user] });

async function kv(user: User, ...words: string[]): Promise<string> {
  const { stdout, stderr } = await runKv(words, {
    env: kvEnvironment(cluster.endpoints, credentialsOf(user)),
  });
  return stdout + stderr;
}

async function logs(): Promise<string> {
  return (await Promise.all(cluster.nodes.map(({ logPath }) => readFile(logPath, 'utf8')))).join('');
}

async function expectLogged(message: string, fields: Record<string, unknown>): Promise<void> {
  await eventually(`the log says "${message}"`, async () => {
    const lines = (await logs()).split('\n').filter((line) => line.includes(message));
    return lines.some((line) => expect.objectContaining(fields).asymmetricMatch(JSON.parse(line)));
  });
}

it('a job that would fill the memory stops at its quota, and the other team goes on', async () => {
  await shop.putMany(orders.map((key) => [key, 'paid']));
  let rows = 0;
  const job = async (): Promise<void> => {
    while (rows < 10_000) await reports.put(`reports:row:${rows++}`, row);
  };
  const ends = await Promise.allSettled(range(32).map(job));
  expect(ends).toMatchObject(range(32).map(() => ({ reason: { code: 'memory-full' } })));
  // A node that has not received the last rows yet may still take one more.
  await eventually('every node is at the quota', async () => {
    const statuses = await Promise.all(cluster.endpoints.map((endpoint) => reports.status(endpoint)));
    return statuses.every(({ quotas }) => quotas![0]!.usedBytes >= 6_000_000);
  });
  await expect(reports.put('reports:more', row)).rejects.toMatchObject({
    outcome: 'not-applied',
    reason: 'quota-full',
    message: expect.stringContaining('the quota of 6000000 bytes for "reports:" is full'),
  });
  expect(await reports.get('reports:row:0')).toBe(row);

  await shop.put('shop:session:1', 'Ada', { ttlMs: 600_000 });
  expect(await shop.increment('shop:visits')).toBe(1);
  await (await shop.lock('shop:checkout')).release();
});

it('the operator sees whose keys they are, in kv usage, kv doctor, the metrics and the log', async () => {
  const usage = await kv('ops', 'usage');
  expect(usage).toMatch(/^\(all\) .*\nreports: +\d+ +[\d.]+ MiB +9\d % +100 %\nreports:row: /m);
  expect(usage).toMatch(/^reports: +[\d.]+ MiB +5\.7 MiB +10\d % +node\d$/m);
  expect(await kv('ops', 'doctor')).toContain('warning: the quota of reports: is full');
  const metrics = (await Promise.all(cluster.nodes.map((node) => cluster.pageOf(node, '/metrics')))).join('');
  expect(metrics).toContain('kv_quota_limit_bytes{prefix="reports:"} 6000000');
  expect(metrics).toMatch(/^kv_quota_used_bytes{prefix="reports:"} 6\d{6}$/m);
  expect(metrics).toMatch(/^kv_user_operations_total{user="shop"} [1-9]/m);
  expect(metrics).toMatch(/^kv_user_refusals_total{user="reports",code="memory-full"} [1-9]/m);
  expect(metrics).not.toMatch(/shop:|reports:row|user="shop",code="memory-full"/);
  await expectLogged('a quota is full', { prefix: 'reports:' });
});

it('kv top shows the operator both teams, and neither command shows a team anything of the other', async () => {
  let isBusy = true;
  const load = (async () => {
    while (isBusy) await Promise.allSettled([shop.get('shop:session:1'), reports.put('reports:more', row)]);
  })();
  const [all, own] = await Promise.all([kv('ops', 'top'), kv('shop', 'top')]).finally(() => (isBusy = false));
  await load;
  expect(all).toMatch(/^shop:session:1 +[1-9]\d* +0$/m);
  expect(all).toMatch(/^reports +([1-9]\d*) +\1$/m);
  expect(own).toMatch(/^shop +[1-9]\d* +0$/m);
  const usage = await kv('shop', 'usage');
  expect(usage).toMatch(/^shop:order: +2000 /m);
  expect(own + usage).not.toContain('reports');
  expect(await kv('shop', 'usage', '--prefix', 'reports:')).toContain(
    'user shop has no read permission on these keys',
  );
});

it('the log names who has exported, changed the members or asked for a recovery', async () => {
  const ops = { user: 'ops', from: '127.0.0.1' };
  await kv('ops', 'export', backup, '--consistent');
  await expectLogged('asked for an export', ops);
  // This user may not read all keys, so the export is made by a scan.
  expect(await kv('reports', 'export', `${backup}.reports`, '--no-consistent')).toContain(
    'may not read all keys',
  );
  await expectLogged('asked for an export', { user: 'reports' });
  const operator = stage.client(cluster.endpoints, credentialsOf('ops'));
  await operator.changeMembers({ rebalance: true, dryRun: true });
  await expect(operator.changeMembers({ remove: ['node9'] })).rejects.toThrow('node9');
  await expectLogged('asked for a change of members', {
    ...ops,
    change: expect.objectContaining({ remove: ['node9'] }),
  });
  await operator.changeMembers({ recover: true }).catch(() => undefined);
  await expectLogged('asked for a recovery', ops);
});

it("an administrator's import passes the full quota in every way that it writes, and another user's does not", async () => {
  const ways = [[], ['--if-absent'], ['--consistency', 'linearizable']];
  const outcomesOf = async (user: User): Promise<string[]> => {
    const outcomes = [];
    for (const [way, words] of ways.entries()) {
      const input = range(9)
        .map((index) => `{"key":"reports:${user}:${way}:${index}","value":"v"}\n`)
        .join('');
      const env = kvEnvironment(cluster.endpoints, credentialsOf(user));
      outcomes.push((await runKv(['import', ...words], { env, input })).stdout.slice(0, 20));
    }
    return outcomes;
  };
  expect(await outcomesOf('reports')).toEqual(ways.map(() => 'imported 0, failed 9'));
  expect(await outcomesOf('ops')).toEqual(ways.map(() => 'imported 9, failed 0'));
  expect(await kv('reports', 'backup', `${backup}.directory`)).toContain(
    "needs the permission read on the prefix ''",
  );
});

it('the log of a member names the address from which a node has joined', async () => {
  const [founder] = (await stage.cluster({ nodes: 1 })).nodes;
  (await stage.node('node2', '--join', founder!.address)).start();
  const joined = /"from":"127\.0\.0\.1","id":"node2".*a node has joined/;
  await eventually('the join is logged', async () => joined.test(await readFile(founder!.logPath, 'utf8')));
});

it('after a mistaken kv delete --prefix the log names the user, and no key', async () => {
  await kv('shop', 'delete', '--prefix', 'shop:order:', '--yes');
  expect(await shop.has(orders[0]!)).toBe(false);
  await expectLogged('500 deletes within a minute', { user: 'shop', from: '127.0.0.1' });
  expect(await logs()).not.toMatch(/shop:|reports:row/);
});

it("the team brings its keys back from the backup, and nobody's newer value is set back", async () => {
  const newRow = 'n'.repeat(row.length);
  await Promise.all([
    shop.put(orders[0]!, 'refunded'),
    shop.increment('shop:visits'),
    reports.put('reports:row:0', newRow),
  ]);
  expect(await kv('shop', 'import', backup, '--prefix', 'shop:', '--if-absent')).toMatch(
    /^imported 1999, failed 0, /,
  );
  expect(await shop.getMany(orders)).toEqual(orders.map((_, index) => (index === 0 ? 'refunded' : 'paid')));
  expect([await shop.get('shop:visits'), await reports.get('reports:row:0')]).toEqual(['2', newRow]);
});
