import { beforeAll, describe, expect, it, jest } from '@jest/globals';

import { fourthRelease, isInHistory, loadReleased, type Released } from './released.js';
import {
  type ReleasedCluster,
  startReleasedCluster,
  type UpgradedNode,
  upgradeUnderLoad,
  withClients,
} from './rolling-upgrade.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createMemoryStage } from './memory-stage.js';
import type { Stage } from './stage.js';
import { startAgain } from './start-again.js';
import { transferDuring } from './transferring.js';
import { useEverything } from './use-everything.js';
import { entriesUnder } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const features = { hasUpdates: true, hasTransactions: true };

(isInHistory(fourthRelease) ? describe : describe.skip).each([
  ['in plain text', (stage: Stage, released: Released) => startReleasedCluster(stage, released, features)],
  ['with TLS and users', startSecured],
])('beside release 25cd7a15, %s (needs the git history)', (_, start) => {
  const stage = createMemoryStage();
  let cluster: ReleasedCluster;
  let upgraded: UpgradedNode;

  beforeAll(async () => {
    cluster = await start(stage, await loadReleased(fourthRelease));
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
    await upgraded.node.stop();
    await startAgain(nodes.slice(-1));
    const client = stage.client([upgraded.node.address], credentials);
    expect(await client.getMany(Object.keys(accounts), { consistency: 'all' })).toEqual(
      Object.values(accounts),
    );
  });
});

/** With TLS the release loses operations on frame sockets, so its nodes and its client turn them off, as OPERATING.md says. */
async function startSecured(stage: Stage, released: Released): Promise<ReleasedCluster> {
  const cluster = await startSecuredCluster(stage, {
    createNode: (options) =>
      released.cluster.createLocalNode({
        ...options,
        arguments: [...options.arguments, '--tcp-frames=false'],
      }),
  });
  return withClients(stage, released, { ...cluster, ...features }, { tcpFrames: false });
}
