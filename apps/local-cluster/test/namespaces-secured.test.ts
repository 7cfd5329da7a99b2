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

it('a user with permissions only on the name of a lock can use its permits, labels and line', async () => {
  const security = await trialSecurity(stage);
  const permissions = ['--read', 'job', '--write', 'job'];
  const added = await runKv(['users', 'add', security.path('users.yaml'), 'one', ...permissions]);
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  const connect = () => stage.client(endpoints, { ...credentials, token: added.stdout });
  const [holder, waiter] = [connect(), connect()];

  const held = await Promise.all(['a', 'b'].map((label) => holder.lock('job', { permits: 2, label })));
  let labels;
  for await (const { holders } of waiter.watchLock('job')) {
    labels = holders.flatMap(({ label }) => label ?? []);
    if (labels.length === 2) break;
  }
  expect(labels?.sort()).toEqual(['a', 'b']);
  const waiting = waiter.lock('job', { permits: 2 });
  for await (const { type } of holder.watch({ prefix: 'job~lock/wait/' })) if (type === 'put') break;
  await held[0]!.release();
  expect((await waiting).permit).toBe(held[0]!.permit);
});

it('an error about a missing permission names the one key that lacks it', async () => {
  const security = await trialSecurity(stage);
  const permissions = ['--read', 'tenant:', '--write', 'tenant:1:'];
  const added = await runKv(['users', 'add', security.path('users.yaml'), 'one', ...permissions]);
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  const client = stage.client(endpoints, { ...credentials, token: added.stdout });
  const [own, foreign] = [client.namespace('tenant', 1), client.namespace('tenant', 2)];
  const denied = { code: 'permission-denied', outcome: 'not-applied' };

  const transaction = own.transaction((tx) => {
    tx.put('a', 'new');
    foreign.in(tx).put('b', 'new');
  });
  await expect(transaction).rejects.toMatchObject({ ...denied, prefix: 'tenant:2:', key: 'b' });
  await expect(transaction).rejects.toThrow(
    /^writes\[1\]: \S+ user one has no write permission on this key( \(\d+ attempts\))?$/,
  );

  const checks = ['tenant:1:a', 'other'].map((key) => ({ key, ifAbsent: true as const }));
  await expect(client.commit({ checks })).rejects.toMatchObject({
    ...denied,
    key: 'other',
    place: 'checks[1]',
  });

  await own.put('a', 'old');
  await stage.client(endpoints, credentials).put('tenant:2:b', 'old');
  const clearing = client.namespace('tenant').clear();
  await expect(clearing).rejects.toMatchObject({ code: 'permission-denied', prefix: 'tenant:', key: '2:b' });
});
