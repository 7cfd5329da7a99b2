import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { KvClient, KvClientOptions } from '@kv/client';
import type { Node, SecurityOptions } from '@kv/node';
import { createRecordingLogger } from '@kv/testing';

import type { LocalNode } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { expectReleaseRefused } from './older-nodes.js';
import { isInHistory, loadReleased, type Released, releases } from './released.js';
import { expectEmbeddedStoreToOpen } from './released-store.js';
import {
  jsonFileOf,
  ordered,
  orderedPrefix,
  type ReleasedCluster,
  untilServing,
  upgradeAndRollBack,
  type UpgradedNode,
  upgradeUnderLoad,
  withClients,
} from './rolling-upgrade.js';
import { runCommand } from './run-command.js';
import { expectKeysToBeShared } from './shared-keys.js';
import { createStage } from './stage.js';
import { orderedKeys, useEverything } from './use-everything.js';
import { expectWatchesRefused } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const keysOf = (prefix: string): string[] => range(10).map((index) => `${prefix}/${index}`);
const entriesOf = (prefix: string) => keysOf(prefix).map((key) => [key, key] as const);

(isInHistory(releases['0.2']) ? describe : describe.skip)(
  'beside release 0.2, with TLS, users and a secret (needs the git history)',
  () => {
    let released: Released;
    let cluster: ReleasedCluster;
    let upgraded: UpgradedNode;
    let readerToken: string;

    beforeAll(async () => {
      released = await loadReleased(releases['0.2']);
      const { options, flags, credentials, ...tokens } = await createSecurity(released);
      readerToken = tokens.readerToken;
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
      for (const node of nodes) node.start();
      cluster = withClients(stage, released, { nodes, flags, credentials });
      for (const node of nodes) await untilServing(cluster.todaysClient, node);
    });

    it('clients of today use its nodes', () => useEverything(cluster.todaysClient, 'client of today'));

    it('its nodes refuse a watch, and say that it needs a newer release', () =>
      expectWatchesRefused(cluster.todaysClient, 'watches need a newer release'));

    it('a node is rolled back while the others still run the release', () =>
      upgradeAndRollBack(stage, cluster));

    it('its cluster is upgraded node by node under load, and grows: nothing is refused, lost or rebuilt', async () => {
      const { nodes, releasedClient: client } = cluster;
      await client.putMany(entriesOf('gone/deleted'));
      await client.putMany(entriesOf('gone/expired'), { ttlMs: 1 });
      await client.deleteMany(keysOf('gone/deleted'), { consistency: 'all' });
      for (const node of nodes) {
        // Every format that this release added is there.
        expect(await jsonFileOf(node, 'node.json')).toMatchObject({ format: 3 });
        expect(await jsonFileOf(node, 'view.json')).toMatchObject({ format: 1 });
        expect(await readFile(join(node.dataDirectory, 'store/MANIFEST'), 'utf8')).toMatch(
          /"purgeFloor": ?[1-9]/,
        );
        expect((await client.status(node.address)).tombstones).toBeGreaterThanOrEqual(10);
      }
      const upgrade = upgradeUnderLoad(stage, cluster, {
        afterEach: async () => {
          expect(await orderedKeys(client, orderedPrefix)).toEqual(ordered);
          expect(await orderedKeys(client, 'gone/')).toEqual([]);
        },
      });
      [upgraded] = await Promise.all([upgrade, touchDuring([client, cluster.todaysClient], upgrade)]);
      expect(await cluster.todaysClient.getMany(keysOf('kept'))).toEqual(keysOf('kept'));
    });

    it('its clients use the nodes of today', async () => {
      const client = cluster.releasedClient;
      await useEverything(client, 'released client');
      expect(await client.touch('kept/0', { ttlMs: 3_600_000 })).toBe(true);
      expect(await client.clear({ prefix: orderedPrefix })).toBe(ordered.length);
      expect((await client.describe()).members).toHaveLength(4);
    });

    it('the users of its file have the same rights on the nodes of today', async () => {
      const endpoints = cluster.nodes.map(({ address }) => address);
      const reader = stage.client(endpoints, { ...cluster.credentials, token: readerToken });
      expect(await reader.get('kept/1')).toBe('kept/1');
      await expect(reader.put('kept/1', '')).rejects.toMatchObject({ code: 'permission-denied' });
      await expect(reader.get('gone/deleted/1')).rejects.toMatchObject({ code: 'permission-denied' });
    });

    it('its clients read, scan and write keys that others update', () => expectKeysToBeShared(cluster));

    it('its node cannot return, and says why', () => expectReleaseRefused(stage, cluster, upgraded));

    it('directories of its embedded store open whole', () => expectEmbeddedStoreToOpen(stage, released));
  },
);

/** Touches a key until `work` ends. Partway through the upgrade, the nodes begin to run a touch as an update. */
async function touchDuring(clients: readonly KvClient[], work: Promise<unknown>): Promise<void> {
  const load = { isOver: false };
  const end = (): boolean => (load.isOver = true);
  work.then(end, end);
  while (!load.isOver)
    for (const client of clients) expect(await client.touch('kept/0', { ttlMs: 3_600_000 })).toBe(true);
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
  { node: { createNode, systemPorts } }: Released,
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
  const client = stage.client([nodes[0]!.address], credentials);
  await client.putMany([...entriesOf('kept'), ...entriesOf('gone/purged')]);
  await client.deleteMany(keysOf('gone/purged'), { consistency: 'all' });
  for (const { id, address } of nodes)
    await eventually(`${id} has purged`, async () => (await client.status(address)).tombstones === 0);
  await client.close();
  await stop();
}
