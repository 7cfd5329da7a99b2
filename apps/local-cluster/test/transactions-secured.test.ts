import { beforeAll, expect, it } from '@jest/globals';
import type { Commit, KvClient } from '@kv/client';

import { untilServing } from './rolling-upgrade.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { startSecuredNodes, trialSecurity } from './trial-security.js';

const stage = createStage();
let ops: KvClient;
let shop: KvClient;

beforeAll(async () => {
  const { path, tls, token } = await trialSecurity(stage);
  const rights = ['--read', 'price/', '--write', 'order/'];
  const added = await runKv(['users', 'add', path('users.yaml'), 'shop', ...rights]);
  const nodes = await startSecuredNodes(stage, path);
  const endpoints = nodes.map(({ address }) => address);
  ops = stage.client(endpoints, { tls, token });
  shop = stage.client(endpoints, { tls, token: added.stdout });
  for (const node of nodes) await untilServing(ops, node);
  await ops.putMany(['price/tea', 'secret/held'].map((key) => [key, '3']));
});

const put = (key: string) => ({ type: 'put', key, value: 'new' }) as const;

it('with users and TLS, a transaction reads and writes the keys that its user has the rights for', async () => {
  await shop.transaction(async (tx) => {
    const price = await tx.get('price/tea');
    for (const key of ['order/1', 'order/2']) tx.put(key, price!);
  });
  expect(await ops.getMany(['order/1', 'order/2'])).toEqual(['3', '3']);
});

it.each<[string, Commit]>([
  ['a put needs the right to write', { writes: [put('order/denied'), put('price/tea')] }],
  [
    'a delete needs the right to write',
    { writes: [put('order/denied'), { type: 'delete', key: 'price/tea' }] },
  ],
  ['a commit on one key needs the right to write', { writes: [put('price/tea')] }],
  [
    'a check needs the right to read',
    { checks: [{ key: 'secret/free', ifAbsent: true }], writes: [put('order/denied')] },
  ],
  ['a check that would fail needs the right to read', { checks: [{ key: 'secret/held', ifAbsent: true }] }],
])('%s, or the whole commit is denied', async (_, commit) => {
  await expect(shop.commit(commit)).rejects.toMatchObject({
    code: 'permission-denied',
    outcome: 'not-applied',
  });
  expect(await ops.getMany(['order/denied', 'price/tea'])).toEqual([undefined, '3']);
});
