import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';
import { Queue } from '@kv/queue';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { kvEnvironment, runCommand, runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();

it('every job takes effect once, while workers are killed and frozen and a node is killed', async () => {
  const { endpoints, nodes } = await stage.cluster();
  const client = stage.client(endpoints);
  const queue = new Queue<number>(client, 'orders');
  const startWorker = async () => {
    const script = join(import.meta.dirname, 'queue-worker.mjs');
    const child = spawn(process.execPath, [script, endpoints.join()], { stdio: ['pipe', 'pipe', 'inherit'] });
    stage.atEnd(() => child.kill('SIGKILL'));
    await once(child.stdout, 'data');
    return child;
  };
  let added = 0;
  let isAdding = true as boolean;
  const adding = (async () => {
    for (; isAdding; added += 5) {
      await Promise.all(range(5).map((index) => queue.add(added + index)));
      await eventually('the workers keep up', async () => (await queue.counts()).waiting < 100);
    }
  })();

  (await startWorker()).kill('SIGKILL');
  const frozen = await startWorker();
  frozen.kill('SIGSTOP');
  const beside = await startWorker();
  await nodes[0]!.kill();
  await once(beside.stdout, 'data');
  beside.kill('SIGKILL');
  const last = await startWorker();
  isAdding = false;
  await adding;
  const keysOf = (prefix: string) => Array.fromAsync(client.keys({ prefix }));
  await eventually('the queue is empty', async () => (await keysOf('queue:orders:job:')).length === 0);
  frozen.kill('SIGCONT');
  const exits = [frozen, last].map((child) => (child.stdin.end(), once(child, 'exit')));

  expect(await Promise.all(exits)).toEqual([
    [0, null],
    [0, null],
  ]);
  expect(await Array.fromAsync(client.values({ prefix: 'effect:' }))).toEqual(range(added).map(() => 'x'));
});

it('a missing permission reaches the producer and the worker, and a reader can count', async () => {
  const security = await trialSecurity(stage);
  const tokenOf = async (right: string) =>
    (await runKv(['users', 'add', security.path('users.yaml'), right, `--${right}`, 'queue:mail:'])).stdout;
  const tokens = [await tokenOf('write'), await tokenOf('read')];
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  const [writer, reader] = tokens.map(
    (token) => new Queue(stage.client(endpoints, { ...credentials, token }), 'mail'),
  );
  const denied = { code: 'permission-denied' };

  expect(await writer!.add(1)).toBe(true);
  await expect(writer!.add(2, { id: 'a' })).rejects.toMatchObject(denied);
  await expect(reader!.add(3)).rejects.toMatchObject(denied);
  for (const queue of [writer!, reader!]) {
    const { promise, resolve } = Promise.withResolvers();
    const worker = queue.work(resolve, { onError: resolve });
    expect(await promise).toMatchObject(denied);
    await worker.close();
  }
  expect(await writer!.add(4, { group: 'a' })).toBe(true);
  expect(await reader!.counts()).toMatchObject({ waiting: 2 });
  expect(await reader!.stats()).toMatchObject({ hasDueJobs: true });
  expect([await Array.fromAsync(reader!.jobs(), ({ data }) => data), await reader!.get('a')]).toEqual([
    [1, 4],
    undefined,
  ]);
});

it("the README's example for prom-client shows a queue that has no worker", async () => {
  const readme = await readFile(new URL('../../../packages/queue/README.md', import.meta.url), 'utf8');
  const example = readme.split(/^```(?:js)?\n/m).find((block) => block.includes("from 'prom-client'"))!;
  const { endpoints } = await stage.cluster({ nodes: 1 });
  const options = { cwd: import.meta.dirname, env: kvEnvironment(endpoints, {}) };
  const ran = await runCommand(process.execPath, ['--input-type=module', '--eval', example], options);
  expect(ran).toMatchObject({ exitCode: 0, stderr: '' });
});
