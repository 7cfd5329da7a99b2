import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Commit, KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { metricIn } from './metrics.js';
import { runKv } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';
import { transferDuring } from './transferring.js';
import { trialSecurity } from './trial-security.js';
import { entriesUnder, expectToHold } from './watching.js';

jest.setTimeout(300_000);

const stage = createStage();
let cluster: SecuredCluster;
let clients: KvClient[];
let shopToken: string;

beforeAll(async () => {
  const security = await trialSecurity(stage);
  const rights = ['--read', 'price/', '--write', 'order/'];
  shopToken = (await runKv(['users', 'add', security.path('users.yaml'), 'shop', ...rights])).stdout;
  cluster = await startSecuredCluster(stage, { security });
  // Without routing a client sends commits to any node, which forwards their steps.
  clients = [true, false].map((routing) =>
    stage.client(cluster.endpoints, { ...cluster.credentials, routing, timeoutMs: 120_000 }),
  );
});

const putsOf = (keys: readonly string[], value: string) =>
  keys.map((key) => ({ type: 'put', key, value }) as const);

it('the sum of the accounts never changes while nodes are killed and frozen, and no scan or watch shows a status', async () => {
  const client = clients[0]!;
  const mirror = await client.mirror({ prefix: '' });
  const seen = new Set<string>();
  mirror.onChange(
    (event) => 'key' in event && seen.add(`${event.key}=${'value' in event ? event.value : 0}`),
  );

  await transferDuring(clients, 'bank', async (transfers) => {
    const goOn = async (): Promise<void> => {
      await transfers.progress();
      for await (const { key, value } of client.scan()) seen.add(`${key}=${value}`);
    };
    const [first, second, third] = cluster.nodes;
    await goOn();
    for (const node of [first!, second!]) {
      await node.kill();
      await goOn();
      await startAgain([node]);
    }
    process.kill(third!.pid!, 'SIGSTOP');
    await goOn();
    process.kill(third!.pid!, 'SIGCONT');
    await goOn();
  });

  expect([...seen].filter((entry) => !/^bank\/(account|transfers)\/\d+=-?\d+$/.test(entry))).toEqual([]);
  await expectToHold(mirror, await entriesUnder(client, ''));
  mirror.close();
});

it('a key whose coordinator has died is free again, and its commit is applied to all keys or to none', async () => {
  const [coordinator, survivor] = cluster.nodes;
  const keys = range(32).map((index) => `orphan/${index}`);
  const reader = stage.client([survivor!.address], cluster.credentials);
  const hasIntent = async (): Promise<boolean> => {
    const explanations = await Promise.all(keys.map((key) => reader.explain(key)));
    return explanations.some(({ replicas }) =>
      replicas.some(({ state, wins }) => state === 'intent' && wins),
    );
  };
  // A kill may fall between two commits, and is then repeated.
  for (;;) {
    const writer = stage.client([coordinator!.address], cluster.credentials);
    const commitForEver = async (): Promise<void> => {
      for (let round = 0; ; round += 1) await writer.commit({ writes: putsOf(keys, String(round)) });
    };
    await Promise.race([commitForEver(), eventually('a key has an intent', hasIntent)]);
    await coordinator!.kill();
    await writer.close();
    if (await hasIntent()) break;
    await startAgain([coordinator!]);
  }

  expect(new Set(await reader.getMany(keys)).size).toBe(1);
  expect(await reader.commit({ writes: putsOf(keys, 'free') })).toMatchObject({ applied: true });
  await startAgain([coordinator!]);
});

it('40 concurrent commits on the same 128 keys all succeed, and so do 300 reads that wait for them', async () => {
  const keys = range(128).map((index) => `overlap/${index}`);
  await clients[0]!.commit({ writes: putsOf(keys, 'first') });
  const commits = range(40).map((index) =>
    clients[index % 2]!.commit({ writes: putsOf(keys, String(index)) }),
  );
  await Promise.race(commits);
  const reads = range(300).map((index) => clients[index % 2]!.get(keys[index % keys.length]!));
  const [results, values] = await Promise.all([Promise.all(commits), Promise.all(reads)]);

  expect(results.filter(({ applied }) => !applied)).toEqual([]);
  expect(values.filter((value) => !/^\d+$/.test(value!))).toEqual([]);
  expect(new Set(await clients[0]!.getMany(keys)).size).toBe(1);
});

describe('for a user with rights on some keys', () => {
  let shop: KvClient;

  beforeAll(async () => {
    shop = stage.client(cluster.endpoints, { ...cluster.credentials, token: shopToken });
    await clients[0]!.putMany(['price/tea', 'secret/held'].map((key) => [key, '3']));
  });

  const put = (key: string) => ({ type: 'put', key, value: 'new' }) as const;

  it('a transaction reads and writes the keys that its user has the rights for', async () => {
    await shop.transaction(async (tx) => {
      const price = await tx.get('price/tea');
      for (const key of ['order/1', 'order/2']) tx.put(key, price!);
    });
    expect(await clients[0]!.getMany(['order/1', 'order/2'])).toEqual(['3', '3']);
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
    expect(await clients[0]!.getMany(['order/denied', 'price/tea'])).toEqual([undefined, '3']);
  });
});

it('no intent and no status is left after the faults', async () => {
  for (const node of cluster.nodes)
    await eventually(
      `${node.id} has settled all records`,
      async () => metricIn(await cluster.pageOf(node, '/metrics'), 'kv_unsettled_records') === 0,
      120_000,
    );
});
