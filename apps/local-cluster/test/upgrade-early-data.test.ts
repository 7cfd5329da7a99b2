/** Today's nodes start on the directories of the releases before transactions. `upgrade-stored-data` has the later ones. */
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it, jest } from '@jest/globals';
import type { KvClient, KvClientOptions } from '@kv/client';
import type { Node, SecurityOptions } from '@kv/node';
import { createRecordingLogger } from '@kv/testing';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { isInHistory, loadReleased, type Released, releases } from './released.js';
import { expectEmbeddedStoreToOpen, expectNodeStoreToOpen } from './released-store.js';
import {
  incarnationsOf,
  jsonFileOf,
  type ReleasedCluster,
  startReleasedCluster,
  untilServing,
  withClients,
} from './rolling-upgrade.js';
import { runCommand, runKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { orderedKeys } from './use-everything.js';
import { entriesUnder } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const keysOf = (prefix: string): string[] => range(10).map((index) => `${prefix}/${index}`);
const entriesOf = (prefix: string) => keysOf(prefix).map((key) => [key, key] as const);

(isInHistory(releases['0.1']) ? describe : describe.skip)('stored data (needs the git history)', () => {
  it.each(['0.1', '0.2', '0.3'] as const)('an embedded store of release %s opens whole', async (version) =>
    expectEmbeddedStoreToOpen(stage, await loadReleased(releases[version])),
  );

  it('nodes of release 0.1 keep their values, deletes and expiries', async () => {
    const cluster = await startReleasedCluster(stage, await loadReleased(releases['0.1']));
    await writeAndRemove(cluster.releasedClient, 'kept');

    await restartWithTodaysCode(cluster);

    await expectOnlyKept(cluster.todaysClient, keysOf('kept'));
  });

  it('nodes of release 0.2 keep their members, their purge floors and the rights of their users', async () => {
    const released = await loadReleased(releases['0.2']);
    const { options, flags, credentials, readerToken } = await createSecurity(released);
    const basePort = await findFreePorts(3);
    const nodes: LocalNode[] = [];
    for (const index of range(3)) {
      const place = {
        id: `node${index + 1}`,
        port: basePort + index,
        dataDirectory: await stage.directory(),
      };
      nodes.push(released.cluster.createLocalNode({ ...place, arguments: flags }));
    }
    await growAndPurge(released, nodes, { options, credentials });
    const cluster = withClients(stage, released, { nodes, flags, credentials });
    for (const node of nodes) node.start();
    for (const node of nodes) await untilServing(cluster.releasedClient, node);
    await writeAndRemove(cluster.releasedClient, 'later');
    for (const node of nodes) {
      expect(await jsonFileOf(node, 'node.json')).toMatchObject({ format: 3 });
      expect(await jsonFileOf(node, 'view.json')).toMatchObject({ format: 1 });
      expect(await readFile(join(node.dataDirectory, 'store/MANIFEST'), 'utf8')).toMatch(
        /"purgeFloor": ?[1-9]/,
      );
    }

    await restartWithTodaysCode(cluster);

    await expectOnlyKept(cluster.todaysClient, [...keysOf('kept'), ...keysOf('later')]);
    const reader = stage.client([nodes[0]!.address], { ...credentials, token: readerToken });
    expect(await reader.get('kept/1')).toBe('kept/1');
    await expect(reader.put('kept/1', '')).rejects.toMatchObject({ code: 'permission-denied' });
    await expect(reader.get('later/1')).rejects.toMatchObject({ code: 'permission-denied' });
  });

  it('nodes of release 0.3 keep their updates and locks, and its gzip backup is imported', async () => {
    const released = await loadReleased(releases['0.3']);
    const cluster = await startReleasedCluster(stage, released);
    const { nodes, releasedClient, todaysClient } = cluster;
    const keys = ['kept/counter', 'kept/conditional', 'kept/touched'];
    await eventually(
      'the release takes updates',
      async () => (await releasedClient.increment('kept/counter', 7)) > 0,
    );
    await releasedClient.put('kept/conditional', 'value', { ifAbsent: true });
    await releasedClient.put('kept/touched', 'value');
    await releasedClient.touch('kept/touched', { ttlMs: 3_600_000 });
    await releasedClient.lock('lock', { ttlMs: 3_600_000 });
    await releasedClient.getMany([...keys, 'lock'], { consistency: 'all' });
    const entries = await Promise.all(keys.map((key) => releasedClient.getEntry(key)));
    const backup = join(await stage.directory(), 'backup.ndjson.gz');
    const endpoints = ['--endpoints', nodes[0]!.address];
    const exported = await runCommand(process.execPath, [
      released.cliMain,
      ...endpoints,
      'export',
      '--gzip',
      backup,
    ]);
    expect(exported).toMatchObject({ exitCode: 0 });
    await Promise.all(nodes.map((node) => node.stop()));
    const copy = await stage.directory();
    await cp(nodes[0]!.dataDirectory, copy, { recursive: true });

    await restartWithTodaysCode(cluster);

    expect(await expectNodeStoreToOpen(released, copy, 4)).toEqual(expect.arrayContaining([...keys, 'lock']));
    expect(await Promise.all(keys.map((key) => todaysClient.getEntry(key)))).toMatchObject(entries);
    expect(await todaysClient.tryLock('lock')).toBeUndefined();
    const kept = await entriesUnder(todaysClient, 'kept/');
    await todaysClient.deleteMany(keys);
    expect(await runKv([...endpoints, 'import', backup])).toMatchObject({ exitCode: 0 });
    expect(await entriesUnder(todaysClient, 'kept/')).toEqual(kept);
  });
});

async function writeAndRemove(client: KvClient, keptPrefix: string): Promise<void> {
  for (const key of keysOf(keptPrefix)) {
    await client.put(key, key, { ttlMs: 3_600_000 });
    await client.put(`expired/${key}`, key, { ttlMs: 1 });
    await client.put(`deleted/${key}`, key);
    await client.delete(`deleted/${key}`);
  }
}

async function expectOnlyKept(client: KvClient, keys: readonly string[]): Promise<void> {
  expect(await orderedKeys(client, '')).toEqual(keys);
  expect(await client.getMany(keys, { consistency: 'all' })).toEqual(keys);
  const writes = keys.map((key) => ({ type: 'delete', key }) as const);
  expect(await client.commit({ writes: writes.slice(-2) })).toMatchObject({ applied: true });
}

/** Stops all nodes, and starts today's on their directories. None of them may be taken for a lost one. */
async function restartWithTodaysCode({ nodes, flags, todaysClient }: ReleasedCluster): Promise<void> {
  await Promise.all(nodes.map((node) => node.stop()));
  const incarnations = await incarnationsOf(nodes);
  for (const before of nodes) {
    const node = createLocalNode({ ...before, arguments: flags });
    stage.atEnd(() => node.kill());
    node.start();
  }
  for (const node of nodes) await untilServing(todaysClient, node);
  expect(await incarnationsOf(nodes)).toEqual(incarnations);
}

/** Certificates, a secret and two users, as the release's own kv command makes them. */
async function createSecurity({ cliMain }: Released) {
  const directory = await stage.directory();
  const path = (name: string): string => join(directory, name);
  const kv = async (...words: string[]): Promise<string> => {
    const outcome = await runCommand(process.execPath, [cliMain, ...words]);
    expect(outcome).toMatchObject({ exitCode: 0 });
    return outcome.stdout.trim();
  };
  const addUser = (...words: string[]) => kv('users', 'add', path('users.yaml'), ...words);
  const [, token] = await Promise.all([kv('certs', 'create', directory), addUser('ops', '--admin', '')]);
  const options = {
    tlsCertFile: path('node.crt'),
    tlsKeyFile: path('node.key'),
    tlsCaFile: path('ca.crt'),
    tlsClientAuth: true,
    usersFile: path('users.yaml'),
    clusterSecretFile: path('cluster.secret'),
  };
  return {
    options,
    flags: [
      ...['--tls-cert', options.tlsCertFile, '--tls-key', options.tlsKeyFile, '--tls-ca', options.tlsCaFile],
      ...['--tls-client-auth', '--users', options.usersFile, '--cluster-secret', options.clusterSecretFile],
    ],
    credentials: {
      token,
      tls: { caFile: path('ca.crt'), certFile: path('client.crt'), keyFile: path('client.key') },
    },
    readerToken: await addUser('reader', '--read', 'kept/'),
  };
}

/**
 * Fills the directories of nodes that do not run yet: one server is joined by two, and all purge deleted records. The release runs
 * within this process, because no flag shortens the half minute that a purge may take.
 */
async function growAndPurge(
  { client: { KvClient }, node: { createNode, systemPorts } }: Released,
  places: readonly LocalNode[],
  { options, credentials }: { readonly options: SecurityOptions; readonly credentials: KvClientOptions },
): Promise<void> {
  const quick = {
    probeIntervalMs: 100,
    purgeIntervalMs: 200,
    purgeDelayMs: 1_500,
    antiEntropyIntervalMs: 300,
  };
  const nodes: Node[] = [];
  const stop = () => Promise.all(nodes.map((node) => node.stop({ drainMs: 0 })));
  stage.atEnd(stop);
  for (const { id, port, dataDirectory } of places) {
    const told = { id, port, dataDirectory, join: nodes[0]?.address, partitions: 64, ...quick, ...options };
    nodes.push(await createNode(told, systemPorts({ logger: createRecordingLogger() })));
  }
  await eventually('all know that three own partitions', () =>
    nodes.every((node) => node.members().filter(({ role }) => !role).length === 3),
  );
  const client = new KvClient(nodes[0]!.address, { timeoutMs: ampleMs, ...credentials });
  await client.putMany([...entriesOf('kept'), ...entriesOf('gone/purged')]);
  await client.deleteMany(keysOf('gone/purged'), { consistency: 'all' });
  for (const { id, address } of nodes)
    await eventually(`${id} has purged`, async () => (await client.status(address)).tombstones === 0);
  await client.close();
  await stop();
}
