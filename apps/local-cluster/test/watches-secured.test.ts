import { readFile, rename, writeFile } from 'node:fs/promises';

import { beforeAll, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { runKv } from './run-command.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';
import { eventsUntil, expectToHold, isSynced, type TextEvent } from './watching.js';

const stage = createStage();
let usersFile: string;
let ops: KvClient;
let shop: KvClient;

beforeAll(async () => {
  const security = await trialSecurity(stage);
  usersFile = security.path('users.yaml');
  const added = await runKv([
    'users',
    'add',
    usersFile,
    'shop',
    '--read',
    'app/cart/',
    '--read',
    'app/price/',
  ]);
  const { endpoints, credentials } = await startSecuredCluster(stage, { security });
  ops = stage.client(endpoints, credentials);
  shop = stage.client(endpoints, { ...credentials, token: added.stdout });
});

it('with users and TLS, a watch tells only the keys that its user may read', async () => {
  const keysOf = (name: string) => ['cart', 'price', 'secret'].map((part) => `app/${part}/${name}`);
  await ops.putMany([...keysOf('listed'), ...keysOf('deleted')].map((key) => [key, '1']));
  const [narrow, whole] = await Promise.all([
    shop.mirror({ prefix: 'app/' }),
    ops.mirror({ prefix: 'app/' }),
  ]);
  const told: TextEvent[] = [];
  narrow.onChange((event) => told.push(event));
  await ops.putMany(keysOf('added').map((key) => [key, '1']));
  await ops.deleteMany(keysOf('deleted'));

  const entriesOf = (keys: string[]) => Object.fromEntries(keys.map((key) => [key, '1']));
  const live = [...keysOf('listed'), ...keysOf('added')];
  await expectToHold(whole, entriesOf(live));
  await expectToHold(narrow, entriesOf(live.filter((key) => !key.includes('secret'))));
  expect(JSON.stringify(told)).not.toContain('secret');
});

it.each([{ prefix: 'app/secret/' }, { key: 'app/secret/listed' }])(
  'a watch of %j is denied',
  async (options) => {
    await expect(shop.watch(options).next()).rejects.toMatchObject({ code: 'permission-denied' });
  },
);

it('when a right is taken away, its watches end, and a wider mirror drops those keys', async () => {
  await ops.putMany(['app/cart/1', 'app/price/1'].map((key) => [key, '1']));
  const watch = shop.watch({ prefix: 'app/price/' });
  await eventsUntil(watch, isSynced);
  const [prices, wider] = await Promise.all([
    shop.mirror({ prefix: 'app/price/' }),
    shop.mirror({ prefix: 'app/' }),
  ]);
  expect(wider.get('app/price/1')).toBe('1');

  // Edit the file by hand, because the kv command would give the user a new token.
  const users = await readFile(usersFile, 'utf8');
  await writeFile(`${usersFile}.new`, users.replace('app/price/', 'other/'));
  await rename(`${usersFile}.new`, usersFile);

  await expect(eventsUntil(watch, () => false)).rejects.toMatchObject({ code: 'permission-denied' });
  await eventually('the mirror of the prices has ended', () => prices.isStale);
  expect(() => prices.get('app/price/1')).toThrow(expect.objectContaining({ code: 'permission-denied' }));
  await eventually('the wider mirror has no prices', () => !wider.isStale && !wider.has('app/price/1'));
  expect([...wider.keys()].filter((key) => !key.startsWith('app/cart/'))).toEqual([]);
  expect(wider.get('app/cart/1')).toBe('1');
});

it('the watch of a user who was removed ends', async () => {
  const watch = shop.watch({ prefix: 'app/cart/' });
  await eventsUntil(watch, isSynced);
  expect(await runKv(['users', 'remove', usersFile, 'shop'])).toMatchObject({ exitCode: 0 });
  await expect(eventsUntil(watch, () => false)).rejects.toMatchObject({ code: 'unauthenticated' });
});
