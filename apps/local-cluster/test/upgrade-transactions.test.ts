import { beforeAll, describe, expect, it, jest } from '@jest/globals';

import type { LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { isInHistory, loadReleased, type Released, releases } from './released.js';
import {
  jsonFileOf,
  type ReleasedCluster,
  startReleasedCluster,
  untilServing,
  type UpgradedNode,
  upgradeUnderLoad,
  withClients,
} from './rolling-upgrade.js';
import { startSecuredCluster } from './secured-cluster.js';
import { createStage, type Stage } from './stage.js';
import { transferDuringUpgrade } from './transferring.js';
import { useEverything } from './use-everything.js';
import { entriesUnder } from './watching.js';

// The first run builds the release.
jest.setTimeout(600_000);

const features = { hasUpdates: true, hasTransactions: true };

(isInHistory(releases['0.4']) ? describe : describe.skip).each([
  ['in plain text', (stage: Stage, released: Released) => startReleasedCluster(stage, released, features)],
  ['with TLS and users', startSecured],
])('beside release 0.4, %s (needs the git history)', (_, start) => {
  const stage = createStage();
  let cluster: ReleasedCluster;
  let upgraded: UpgradedNode;
  const todaysNodes: LocalNode[] = [];

  beforeAll(async () => {
    cluster = await start(stage, await loadReleased(releases['0.4']));
  });

  const serve = async (nodes: readonly LocalNode[]): Promise<void> => {
    for (const node of nodes) node.start();
    for (const node of nodes) await untilServing(cluster.todaysClient, node);
  };

  /** With homes a node lists one order of owners for all partitions, and without them several. */
  const expectHomes = async (areUsed: boolean, nodes = cluster.nodes): Promise<void> => {
    for (const { id, address } of nodes) {
      const client = stage.client([address], { ...cluster.credentials, routing: false });
      await eventually(`${id} ${areUsed ? 'uses' : 'does not use'} homes`, async () => {
        const orders = new Set((await client.describe()).partitions.map(String));
        return (orders.size === 1) === areUsed;
      });
    }
  };

  it('clients of today use its nodes', () => useEverything(cluster.todaysClient, 'client of today'));

  it('its cluster is upgraded under transactions of both releases, and none fails or ends unknown', async () => {
    const clients = [cluster.releasedClient, cluster.todaysClient];
    const { unknown, notApplied } = await transferDuringUpgrade(clients, 'bank', async (transfers) => {
      await transfers.progress();
      upgraded = await upgradeUnderLoad(stage, cluster, {
        grows: false,
        afterEach: async (node, count) => {
          todaysNodes.push(node);
          await expectHomes(count === cluster.nodes.length);
          await transfers.progress();
        },
      });
    });
    expect([...unknown, ...notApplied]).toEqual([]);
  });

  it('its clients use the nodes of today', () => useEverything(cluster.releasedClient, 'released client'));

  it('homes outlast a restart of the others while one member is down', async () => {
    const others = todaysNodes.slice(0, -1);
    for (const node of todaysNodes.toReversed()) await node.stop();
    await serve(others);
    await expectHomes(true, others);
    await serve([upgraded.node]);
  });

  it('a node is rolled back even after all have been upgraded, and homes are turned off', async () => {
    const { nodes, credentials, todaysClient } = cluster;
    const accounts = await entriesUnder(todaysClient, 'bank/');
    await upgraded.node.stop();
    const { admitted } = await jsonFileOf(upgraded.node, 'members.json');
    await serve(nodes.slice(-1));
    await expectHomes(false);
    expect(await jsonFileOf(upgraded.node, 'members.json')).toMatchObject({ admitted });
    const client = stage.client([upgraded.node.address], credentials);
    expect(await client.getMany(Object.keys(accounts), { consistency: 'all' })).toEqual(
      Object.values(accounts),
    );
  });

  it('homes are turned on and off again under transactions, and none fails or ends unknown', async () => {
    const [older, newer] = [cluster.nodes.at(-1)!, upgraded.node];
    const clients = [cluster.releasedClient, cluster.todaysClient];
    const { unknown, notApplied } = await transferDuringUpgrade(clients, 'savings', async (transfers) => {
      for (const [from, to] of [
        [older, newer],
        [newer, older],
      ] as const) {
        await from.stop();
        await serve([to]);
        await expectHomes(to === newer);
        await transfers.progress();
      }
    });
    expect([...unknown, ...notApplied]).toEqual([]);
  });
});

/** With TLS the release loses operations on frame sockets, so its nodes and its client turn them off, as OLD-RELEASES.md says. */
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
