import { expect, it } from '@jest/globals';

import { createLocalNode } from '../src/node-process.js';
import { range } from './in-flight.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { startReleasedCluster } from './rolling-upgrade.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { startAgain } from './start-again.js';

const stage = createStage();

(isInHistory(releases['0.6']) ? it : it.skip)(
  'beside nodes of release 0.6, a node applies its quota and shows the usage, and the doctor names the difference',
  async () => {
    const { nodes, flags, releasedClient } = await startReleasedCluster(
      stage,
      await loadReleased(releases['0.6']),
    );
    await releasedClient.putMany(
      range(20).map((index) => [`team:${index}`, 'v'.repeat(100)]),
      { consistency: 'all' },
    );
    await expect(stage.client([nodes[0]!.address]).usage()).rejects.toThrow('usage needs a newer release');

    const { id, port, dataDirectory } = nodes[0]!;
    await nodes[0]!.stop();
    const upgraded = createLocalNode({
      id,
      port,
      dataDirectory,
      arguments: [...flags, '--quota=team:=1000'],
    });
    stage.atEnd(() => upgraded.kill());
    await startAgain([upgraded]);

    const client = stage.client([upgraded.address]);
    expect(await client.usage()).toMatchObject({ total: { keys: 20 }, missingMembers: ['node2', 'node3'] });
    const refusal = { code: 'memory-full', outcome: 'not-applied' };
    await expect(client.put('team:refused', '')).rejects.toMatchObject(refusal);
    // An older node applies no quota, and the upgraded one stores what that node has taken.
    await stage.client([nodes[1]!.address]).put('team:taken', '', { consistency: 'all' });
    expect((await client.usage()).total!.keys).toBe(21);
    const { stdout } = await runKv(['doctor', '--endpoints', upgraded.address]);
    expect(stdout).toContain('the quotas differ: team:=1000 on node1; none on node2, node3');
  },
);
