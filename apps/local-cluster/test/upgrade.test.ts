import { beforeAll, describe, expect, it, jest } from '@jest/globals';

import { expectReleaseRefused } from './older-nodes.js';
import { isInHistory, loadReleased, type Released, releases } from './released.js';
import { expectEmbeddedStoreToOpen } from './released-store.js';
import {
  ordered,
  orderedPrefix,
  type ReleasedCluster,
  startReleasedCluster,
  type UpgradedNode,
  upgradeUnderLoad,
} from './rolling-upgrade.js';
import { expectKeysToBeShared } from './shared-keys.js';
import { createStage } from './stage.js';
import { orderedKeys, useEverything } from './use-everything.js';
import { expectWatchesRefused } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();

(isInHistory(releases['0.1']) ? describe : describe.skip)(
  'beside release 0.1 (needs the git history)',
  () => {
    let released: Released;
    let cluster: ReleasedCluster;
    let upgraded: UpgradedNode;

    beforeAll(async () => {
      released = await loadReleased(releases['0.1']);
      cluster = await startReleasedCluster(stage, released);
    });

    it('clients of today use its nodes', async () => {
      const client = cluster.todaysClient;
      await useEverything(client, 'client of today');
      await useEverything(client.namespace('tenant', 1), 'client of today');
      // The old nodes lack these operations, and the error says that a newer release is needed.
      const needed = { code: 'unimplemented', message: expect.stringContaining('newer release') };
      await expect(orderedKeys(client, '')).rejects.toMatchObject(needed);
      await expect(client.touch('key')).rejects.toMatchObject(needed);
      await expect(client.increment('key')).rejects.toMatchObject({
        code: 'unimplemented',
        message: expect.stringContaining('upgrade all nodes'),
      });
    });

    it('its nodes refuse a watch, and say that it needs a newer release', () =>
      expectWatchesRefused(cluster.todaysClient, 'watches need a newer release'));

    it('its cluster is upgraded node by node under load, and grows: nothing is refused, lost or rebuilt', async () => {
      upgraded = await upgradeUnderLoad(stage, cluster, {
        afterEach: async ({ address }, count) => {
          // Ordered scans work as soon as two nodes are upgraded.
          if (count >= 2) expect(await orderedKeys(stage.client([address]), orderedPrefix)).toEqual(ordered);
        },
      });
    });

    it('its clients use the nodes of today', async () => {
      await useEverything(cluster.releasedClient, 'released client');
      expect((await cluster.releasedClient.describe()).members).toHaveLength(4);
    });

    it('its clients read, scan and write keys that others update', () => expectKeysToBeShared(cluster));

    it('its node cannot return, and says why', () => expectReleaseRefused(stage, cluster, upgraded));

    it('directories of its embedded store open whole', () => expectEmbeddedStoreToOpen(stage, released));
  },
);
