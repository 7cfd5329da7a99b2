import { beforeAll, describe, it, jest } from '@jest/globals';
import { Redis } from 'ioredis';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { useGatewaysDuring } from './gateway-load.js';
import { redisMain, startGatewayProcess } from './gateway-process.js';
import { isInHistory, lastRelease, loadReleased } from './released.js';
import { type ReleasedCluster, startReleasedCluster, untilServing } from './rolling-upgrade.js';
import { createStage } from './stage.js';

// The first run builds the release.
const testMs = 600_000;
jest.setTimeout(testMs);

(isInHistory(lastRelease) ? describe : describe.skip)(
  'gateways of today and of the last release (needs the git history)',
  () => {
    const stage = createStage();
    const connections: Redis[] = [];
    let cluster: ReleasedCluster;
    let upgraded: LocalNode[];

    beforeAll(async () => {
      cluster = await startReleasedCluster(stage, await loadReleased(lastRelease));
      upgraded = cluster.nodes.map((node) => createLocalNode({ ...node, arguments: cluster.flags }));
      for (const node of upgraded) stage.atEnd(() => node.kill());
      const endpoints = cluster.nodes.map(({ address }) => address);
      for (const main of [redisMain, cluster.released.redisMain]) {
        const { port } = await startGatewayProcess(stage, endpoints, [], { main, killAfterMs: 2 * testMs });
        connections.push(
          ...[0, 1].map(() => new Redis({ host: '127.0.0.1', port, retryStrategy: () => null })),
        );
      }
      for (const redis of connections) stage.atEnd(() => redis.disconnect());
    });

    const replaceUnderLoad = (prefix: string, before: readonly LocalNode[], after: readonly LocalNode[]) =>
      useGatewaysDuring(connections, prefix, async (progress) => {
        await progress();
        for (const [index, node] of after.entries()) {
          await before[index]!.stop();
          node.start();
          await untilServing(cluster.todaysClient, node);
          await progress();
        }
      });

    it('lose and tear nothing while the nodes are upgraded', () =>
      replaceUnderLoad('upgrade', cluster.nodes, upgraded));

    it('lose and tear nothing while the nodes are rolled back', () =>
      replaceUnderLoad('rollback', upgraded, cluster.nodes));
  },
);
