/** Runs `kv export` against a cluster with mutual TLS and users. */
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

import { beforeAll, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { ofOneMoment, recordsIn, sortedKeysIn, withWarning } from './exporting.js';
import { range } from './in-flight.js';
import { metricIn } from './metrics.js';
import { kvEnvironment, runKv, type Started, startKv } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';
import { expectOneMomentOfTransfers, transferDuring } from './transferring.js';
import { trialSecurity } from './trial-security.js';

jest.setTimeout(300_000);

const stage = createStage();
/** These values are more than the buffers between a node and a pipe hold, so an export that nobody reads stops midway. */
const large = range(500).map((index) => [`large/${index}`, 'v'.repeat(50_000)] as const);
const tokens = { backup: '', shop: '' };
let cluster: SecuredCluster;
let client: KvClient;

beforeAll(async () => {
  const security = await trialSecurity(stage);
  const addReader = async (name: string, prefix: string): Promise<string> =>
    (await runKv(['users', 'add', security.path('users.yaml'), name, '--read', prefix])).stdout;
  tokens.backup = await addReader('backup', '');
  tokens.shop = await addReader('shop', 'price/');
  cluster = await startSecuredCluster(stage, { security });
  client = stage.client(cluster.endpoints, { ...cluster.credentials, timeoutMs: 120_000 });
  await client.putMany([...large, ['price/tea', '3']]);
});

it('a user who may read only a prefix gets an error and no file, or with --no-consistent a warning', async () => {
  const options = { env: environmentOf('shop'), cwd: await stage.directory() };
  const reason = 'user shop may not read all keys';
  expect(await runKv(['export', '--no-consistent'], options)).toMatchObject({
    ...withWarning(reason),
    stdout: '{"key":"price/tea","value":"3","exportStart":true,"exportEnd":1}\n',
  });
  expect(await runKv(['export', 'backup'], options)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(reason),
  });
  expect(await readdir(options.cwd)).toEqual([]);
});

it('a client that is killed midway leaves no image', async () => {
  const { child } = await startUnreadExport();
  await client.put(...large[0]!, { consistency: 'all' });
  expect(Math.max(...(await metricOfEach('kv_export_image_bytes')))).toBeGreaterThan(0);

  child.kill('SIGKILL');

  // After a minute the images would end anyway, because nobody reads them.
  const areGone = async () => Math.max(...(await metricOfEach('kv_export_images'))) === 0;
  await eventually('no node has an image', areGone, 45_000);
  expect(await metricOfEach('kv_export_image_bytes')).toEqual([0, 0, 0]);
});

it.each([
  ['another node', false],
  ['the node that serves it', true],
])(
  'an export with --no-consistent that loses %s midway warns, and holds each key once',
  async (_, isServing) => {
    // Within five seconds of another export, this one would be a scan from its start.
    await sleep(5_000);
    const { child, outcome } = await startUnreadExport('--no-consistent');
    const node = cluster.nodes[isServing ? 0 : (await metricOfEach('kv_export_images')).lastIndexOf(1)]!;
    await node.kill();
    child.stdout!.resume();
    const { stdout, ...rest } = await outcome;
    await startAgain([node]);

    expect(rest).toMatchObject(withWarning(isServing ? node.address : node.id));
    expect(sortedKeysIn(stdout)).toEqual(large.map(([key]) => key).sort());
  },
);

it('exports beside transfers keep the sum, also while one node of three is frozen or dead', async () => {
  await transferDuring([client, client], 'bank', async (transfers) => {
    const expectMoment = async (): Promise<void> => {
      await transfers.progress();
      const { acknowledged } = transfers;
      const words = ['export', '--consistent', '--prefix', 'bank/', '--timeout-ms', '20000'];
      const outcome = await runKv(words, { env: environmentOf('backup') });
      expect(outcome).toMatchObject(ofOneMoment);
      expectOneMomentOfTransfers(recordsIn(outcome.stdout), acknowledged);
    };
    const [first, second] = cluster.nodes;
    await expectMoment();
    process.kill(first!.pid!, 'SIGSTOP');
    await expectMoment();
    process.kill(first!.pid!, 'SIGCONT');
    await client.get('price/tea', { consistency: 'all' });
    await second!.kill();
    await expectMoment();
  });
});

function environmentOf(user: keyof typeof tokens): Record<string, string> {
  return kvEnvironment(cluster.endpoints, { ...cluster.credentials, token: tokens[user] });
}

/** Starts an export of the large values at the first node, and stops reading its output after the first bytes. */
async function startUnreadExport(...flags: string[]): Promise<Started> {
  const words = ['export', '--prefix', 'large/', '--endpoints', cluster.endpoints[0]!, ...flags];
  const started = startKv(words, { env: environmentOf('backup') });
  stage.atEnd(() => started.child.kill('SIGKILL'));
  await Promise.race([once(started.child.stdout!, 'data'), started.outcome]);
  started.child.stdout!.pause();
  expect(started.output().stderr).toBe('');
  return started;
}

function metricOfEach(name: string): Promise<number[]> {
  const metricOf = async (node: LocalNode) => metricIn(await cluster.pageOf(node, '/metrics'), name);
  return Promise.all(cluster.nodes.map(metricOf));
}
