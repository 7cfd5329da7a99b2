import { beforeAll, describe, expect, it, jest } from '@jest/globals';

import { createMemoryStage } from './memory-stage.js';
import { fifthRelease, isInHistory, loadReleased } from './released.js';
import {
  type ReleasedCluster,
  untilServing,
  type UpgradedNode,
  upgradeUnderLoad,
  withClients,
} from './rolling-upgrade.js';
import { startSecuredCluster } from './secured-cluster.js';
import { transferDuring } from './transferring.js';
import { useEverything } from './use-everything.js';
import { entriesUnder } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createMemoryStage();
const features = { hasUpdates: true, hasTransactions: true, hasMoments: true };

(isInHistory(fifthRelease) ? describe : describe.skip)(
  'beside release b67470b3, with TLS and users (needs the git history)',
  () => {
    let cluster: ReleasedCluster;
    let upgraded: UpgradedNode;

    beforeAll(async () => {
      const released = await loadReleased(fifthRelease);
      const secured = await startSecuredCluster(stage, { createNode: released.cluster.createLocalNode });
      cluster = withClients(stage, released, { ...secured, ...features });
    });

    it('clients of today use its nodes', () => useEverything(cluster.todaysClient, 'client of today'));

    it('its cluster is upgraded under transactions of both releases, and none fails or ends unknown', async () => {
      const clients = [cluster.releasedClient, cluster.todaysClient];
      const { unknown, notApplied } = await transferDuring(clients, 'bank', async (transfers) => {
        await transfers.progress();
        upgraded = await upgradeUnderLoad(stage, cluster, {
          grows: false,
          afterEach: () => transfers.progress(),
        });
      });
      expect([...unknown, ...notApplied]).toEqual([]);
    });

    it('its clients use the nodes of today', () => useEverything(cluster.releasedClient, 'released client'));

    it('a node is rolled back even after all have been upgraded', async () => {
      const { nodes, credentials, todaysClient } = cluster;
      const accounts = await entriesUnder(todaysClient, 'bank/');
      const older = nodes.at(-1)!;
      await upgraded.node.stop();
      older.start();
      await untilServing(todaysClient, older);
      const client = stage.client([older.address], credentials);
      expect(await client.getMany(Object.keys(accounts), { consistency: 'all' })).toEqual(
        Object.values(accounts),
      );
    });
  },
);
