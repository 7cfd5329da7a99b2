import { expect, it } from '@jest/globals';

import { eventually } from './eventually.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { createStage } from './stage.js';

const stage = createStage();

(isInHistory(releases['0.1']) ? it : it.skip).each([releases['0.1'], releases['0.6']])(
  'health follows the quorum of a cluster of the release at %s',
  async (commit) => {
    const released = await loadReleased(commit);
    const cluster = await released.cluster.startLocalCluster({
      dataDirectory: await stage.directory(),
      basePort: 0,
    });
    stage.atEnd(() => cluster.stop());
    const client = stage.client(cluster.endpoints);
    await cluster.nodes[2]!.kill();
    await eventually('two nodes suffice', async () => (await client.health()).canWrite);
    await cluster.nodes[1]!.kill();
    expect(await client.health()).toMatchObject({ canRead: false, canWrite: false });
  },
  300_000,
);
