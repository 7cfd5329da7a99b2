import { expect, it } from '@jest/globals';
import { Queue } from '@kv/queue';

import { kvEnvironment, runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();

it('kv doctor and kv queue show a user only the queues that it may read', async () => {
  const security = await trialSecurity(stage);
  const addReader = async (name: string, prefix: string) =>
    (await runKv(['users', 'add', security.path('users.yaml'), name, '--read', prefix])).stdout;
  const [mailer, shop] = [await addReader('mailer', 'queue:mail:'), await addReader('shop', 'shop:')];
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  const client = stage.client(endpoints, credentials);
  for (const name of ['billing', 'mail', 'reports']) await new Queue(client, name).add(0, { group: 'acme' });
  const kv = (token: string, line: string) =>
    runKv([...line.split(' '), '--timeout-ms=60000'], {
      env: kvEnvironment(endpoints, { ...credentials, token }),
    });

  expect((await kv(mailer, 'doctor')).stdout.match(/^warning: .*queue.*/gm)).toEqual([
    'warning: the queue mail has due jobs and no worker',
  ]);
  expect((await kv(shop, 'doctor')).stdout).not.toContain('queue');
  expect(JSON.parse((await kv(mailer, 'queue --json')).stdout)).toMatchObject([{ name: 'mail', waiting: 1 }]);
  expect((await kv(mailer, 'queue jobs mail')).stdout).toContain('waiting\tacme');
  expect((await kv(mailer, 'queue pause mail')).stderr).toContain('no write permission');
});
