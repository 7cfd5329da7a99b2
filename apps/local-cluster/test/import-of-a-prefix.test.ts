/** A user with rights on one prefix undoes a mistake from a backup of all keys, on a cluster with mutual TLS. */
import { once } from 'node:events';

import { beforeAll, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { kvEnvironment, runKv, startKv } from './run-command.js';
import { type SecuredCluster, startSecuredCluster } from './secured-cluster.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
let cluster: SecuredCluster;
let client: KvClient;
let backup: string;
let asAda: { env: Record<string, string> };
let asWriter: typeof asAda;

beforeAll(async () => {
  const security = await trialSecurity(stage);
  const addUser = async (...words: string[]) =>
    (await runKv(['users', 'add', security.path('users.yaml'), ...words])).stdout;
  const ada = await addUser('ada', '--read', 'a:', '--write', 'a:');
  const writer = await addUser('writer', '--write', 'a:');
  cluster = await startSecuredCluster(stage, { security });
  const as = (token: string) => ({ env: kvEnvironment(cluster.endpoints, { tls: security.tls, token }) });
  [asAda, asWriter] = [as(ada), as(writer)];
  client = stage.client(cluster.endpoints, cluster.credentials);
  await client.putMany(['a:1', 'a:2', 'b:1'].map((key) => [key, 'old']));
  backup = security.path('backup.ndjson.gz');
  await runKv(['export', '--consistent', '--gzip', backup], as(security.token));
});

const values = () => Promise.all(['a:1', 'a:2', 'b:1'].map((key) => client.get(key)));

it('--if-absent restores deleted keys, --prefix alone also overwritten ones, and other prefixes stay', async () => {
  await runKv(['delete', '--prefix', 'a:', '--yes'], asAda);
  await client.putMany(['a:2', 'b:1'].map((key) => [key, 'new']));

  expect(await runKv(['import', backup, '--prefix', 'a:', '--if-absent'], asAda)).toMatchObject({
    exitCode: 0,
    stdout: 'imported 1, failed 0, invalid 0, skipped 0, present 1, excluded 1\n',
  });
  expect(await values()).toEqual(['old', 'new', 'new']);

  expect(await runKv(['import', backup, '--prefix', 'a:'], asAda)).toMatchObject({ exitCode: 0 });
  expect(await values()).toEqual(['old', 'old', 'new']);
});

it('--if-absent fails for a user who may not read, and names the missing right', async () => {
  expect(await runKv(['import', backup, '--prefix', 'a:', '--if-absent'], asWriter)).toMatchObject({
    exitCode: 3,
    stdout: 'imported 0, failed 2, invalid 0, skipped 0, present 0, excluded 1\n',
    stderr: expect.stringMatching(/failed: permission-denied: .*read/),
  });
});

it('--if-absent replaces no put that races it, while a node is killed', async () => {
  const { child, outcome } = startKv(['import', '--if-absent'], asAda);
  const keys = range(2_000).map((i) => `a:raced:${i}`);
  const feed = async (key: string): Promise<void> => {
    if (!child.stdin!.write(`${JSON.stringify({ key, value: 'old' })}\n`)) await once(child.stdin!, 'drain');
  };
  await feed('a:begun');
  await eventually('the import has begun', async () => (await client.get('a:begun')) !== undefined);
  // The application writes every second key at the moment when the import gets its line.
  await inFlight(8, keys, (key, i) =>
    Promise.all([feed(key), i % 2 === 0 && client.put(key, 'new'), i === 1_000 && cluster.nodes[2]!.kill()]),
  );
  child.stdin!.end();
  expect(await outcome).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await inFlight(64, keys, (key) => client.get(key))).toEqual(
    keys.map((_, i) => (i % 2 === 0 ? 'new' : 'old')),
  );
});
