import { expect, it } from '@jest/globals';

import { runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';
import { orderedKeys, useEverything } from './use-everything.js';

const stage = createStage();

it('a user with permissions on one prefix can do everything in that namespace, and nothing beside it', async () => {
  const security = await trialSecurity(stage);
  const permissions = ['--read', 'tenant:1:', '--write', 'tenant:1:'];
  const added = await runKv(['users', 'add', security.path('users.yaml'), 'one', ...permissions]);
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  const client = stage.client(endpoints, { ...credentials, token: added.stdout });

  const own = client.namespace('tenant', 1);
  await own.increment('a');
  await own.transaction(async (tx) => tx.put('b', (await tx.get('a'))!));
  await (await own.lock('job')).release();
  expect(Object.fromEntries(await own.mirror({ prefix: '' }))).toEqual({ a: '1', b: '1' });
  expect(await orderedKeys(own, '')).toEqual(['a', 'b']);
  expect(await own.clear()).toBe(2);
  await useEverything(own, 'keys');

  const foreign = client.namespace('tenant', 10);
  await expect(foreign.get('a')).rejects.toMatchObject({ code: 'permission-denied', key: 'a' });
  await expect(foreign.clear()).rejects.toMatchObject({ code: 'permission-denied' });
});
