import { join } from 'node:path';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { countDuring, failuresOf } from './counting.js';
import { range } from './in-flight.js';
import { lockDuring } from './locking.js';
import { expectReleaseRefused } from './older-nodes.js';
import { isInHistory, loadReleased, type Released, releases } from './released.js';
import { expectEmbeddedStoreToOpen, expectNodeStoreToOpen } from './released-store.js';
import {
  type ReleasedCluster,
  startReleasedCluster,
  upgradeAndRollBack,
  type UpgradedNode,
  upgradeUnderLoad,
} from './rolling-upgrade.js';
import { runCommand, runKv } from './run-command.js';
import { createStage } from './stage.js';
import { transferDuring } from './transferring.js';
import { useEverything } from './use-everything.js';
import { entriesUnder, expectToHold } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const keptKeys = ['kept/counter', 'kept/conditional', 'kept/touched'];

(isInHistory(releases['0.3']) ? describe : describe.skip)(
  'beside release 0.3, with updates, locks and watches (needs the git history)',
  () => {
    let released: Released;
    let cluster: ReleasedCluster;
    let backup: string;
    let upgraded: UpgradedNode;

    beforeAll(async () => {
      released = await loadReleased(releases['0.3']);
      cluster = await startReleasedCluster(stage, released, { hasUpdates: true });
    });

    it('clients of today use its nodes', async () => {
      await useEverything(cluster.todaysClient, 'client of today');
      await useUpdates(cluster.todaysClient, 'updates of today');
    });

    it('its nodes refuse a commit, and say that transactions need an upgrade', async () => {
      const writes = ['a', 'b'].map((key) => ({ type: 'delete', key }) as const);
      await expect(cluster.todaysClient.commit({ writes })).rejects.toMatchObject({
        code: 'unimplemented',
        outcome: 'not-applied',
        message: expect.stringContaining('upgrade all nodes before you use transactions'),
      });
    });

    it('a node is rolled back while the others still run the release', () =>
      upgradeAndRollBack(stage, cluster));

    it('its cluster is upgraded under increments, locks and watches of both releases', async () => {
      const { releasedClient, todaysClient, nodes } = cluster;
      const clients = [releasedClient, todaysClient];
      await writeKeptKeys(releasedClient);
      const kept = await Promise.all(keptKeys.map((key) => releasedClient.getEntry(key)));
      const mirrors = await Promise.all(clients.map((client) => client.mirror({ prefix: 'counter/' })));
      const counters = range(4).map((index) => `counter/${index}`);
      const upgrade = async (): Promise<void> => {
        // The backup holds the values of locks too.
        backup = join(await stage.directory(), 'backup.ndjson.gz');
        const words = ['--endpoints', nodes[0]!.address, 'export', '--gzip', backup];
        expect(await runCommand(process.execPath, [released.cliMain, ...words])).toMatchObject({
          exitCode: 0,
        });
        upgraded = await upgradeUnderLoad(stage, cluster, { grows: false });
      };

      const tallies = await countDuring(clients, counters, () => lockDuring(clients, upgrade));

      expect(failuresOf(tallies)).toEqual([]);
      for (const mirror of mirrors) {
        await expectToHold(mirror, await entriesUnder(todaysClient, 'counter/'));
        mirror.close();
      }
      expect(await Promise.all(keptKeys.map((key) => todaysClient.getEntry(key)))).toMatchObject(kept);
    });

    it('its clients use the nodes of today', async () => {
      await useEverything(cluster.releasedClient, 'released client');
      await useUpdates(cluster.releasedClient, 'released updates');
    });

    it('its clients see only committed values while transactions run', async () => {
      const { releasedClient, todaysClient } = cluster;
      const mirror = await releasedClient.mirror({ prefix: 'bank/' });
      const seen = new Set<string | undefined>();
      mirror.onChange((event) => event.type === 'put' && seen.add(event.value));
      const refused = {
        checks: [{ key: 'kept/counter', ifAbsent: true }],
        writes: [{ type: 'put', key: 'bank/account/0', value: 'never committed' }],
      } as const;
      await transferDuring([todaysClient], 'bank', async (transfers) => {
        while (transfers.acknowledged < 30) {
          const [result, entries, ...values] = await Promise.all([
            todaysClient.commit(refused),
            entriesUnder(releasedClient, 'bank/'),
            releasedClient.get('bank/account/0'),
            releasedClient.get('bank/account/0', { consistency: 'one' }),
          ]);
          expect(result.applied).toBe(false);
          for (const value of [...values, ...Object.values(entries)]) seen.add(value);
        }
      });
      expect([...seen].filter((value) => !/^-?\d+$/.test(value!))).toEqual([]);
      await expectToHold(mirror, await entriesUnder(todaysClient, 'bank/'));
      mirror.close();
    });

    it('the directory of its node opens whole, with promises, renewed records and the values of locks', async () => {
      const keys = await expectNodeStoreToOpen(released, upgraded.directoryBefore, 4);
      expect(keys).toEqual(expect.arrayContaining([...keptKeys, 'counter/0', 'lock/held by 0']));
    });

    it('its gzip backup is imported', async () => {
      const { todaysClient, nodes } = cluster;
      const entries = await entriesUnder(todaysClient, 'kept/');
      await todaysClient.deleteMany(keptKeys);
      expect(await runKv(['--endpoints', nodes[0]!.address, 'import', backup])).toMatchObject({
        exitCode: 0,
      });
      expect(await entriesUnder(todaysClient, 'kept/')).toEqual(entries);
    });

    it('its node cannot return, and says why', () => expectReleaseRefused(stage, cluster, upgraded));

    it('directories of its embedded store open whole', () => expectEmbeddedStoreToOpen(stage, released));
  },
);

/** Uses each kind of update, a lock and a mirror. */
async function useUpdates(client: KvClient, prefix: string): Promise<void> {
  const key = `${prefix}/key`;
  const mirror = await client.mirror({ prefix });
  expect(await client.put(key, '1', { ifAbsent: true })).toMatchObject({ applied: true });
  expect(await client.put(key, '5', { ifAbsent: true })).toMatchObject({ applied: false });
  expect(await client.increment(key)).toBe(2);
  expect(await client.update(key, (value) => `${value}0`)).toBe('20');
  expect(await client.touch(key, { ttlMs: 3_600_000 })).toBe(true);
  const lock = await client.lock(`${prefix}/lock`);
  expect(await client.tryLock(`${prefix}/lock`)).toBeUndefined();
  await lock.release();
  await expectToHold(mirror, { [key]: '20' });
  mirror.close();
}

async function writeKeptKeys(client: KvClient): Promise<void> {
  await client.increment('kept/counter', 7);
  await client.put('kept/touched', 'value');
  await client.touch('kept/touched', { ttlMs: 3_600_000 });
  await client.put('kept/conditional', 'value', { ifAbsent: true });
}
