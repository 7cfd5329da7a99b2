import { readFile } from 'node:fs/promises';

import { expect } from '@jest/globals';

import { eventually } from './eventually.js';
import type { ReleasedCluster, UpgradedNode } from './rolling-upgrade.js';
import type { Stage } from './stage.js';

/** Starts the release in the place of a node of the upgraded cluster, with each directory that an operator might give it. */
export async function expectReleaseRefused(
  stage: Stage,
  { released, flags, credentials, todaysClient }: ReleasedCluster,
  { node: upgraded, directoryBefore }: UpgradedNode,
): Promise<void> {
  const { id, port, address } = upgraded;
  const refusal = `${id} runs an older release than the cluster`;
  await upgraded.stop();
  for (const [dataDirectory, reason] of [
    [upgraded.dataDirectory, 'has format version 5'],
    [directoryBefore, refusal],
    [await stage.directory(), refusal],
  ] as const) {
    const node = released.cluster.createLocalNode({ id, port, dataDirectory, arguments: flags });
    stage.atEnd(() => node.kill());
    node.start();
    const { exit } = node;
    await eventually(`its log says "${reason}"`, async () =>
      (await readFile(node.logPath, 'utf8')).includes(reason),
    );
    const own = stage.client([address], { ...credentials, timeoutMs: 300 });
    // A timeout proves nothing, so the put is repeated until the node has answered or ended.
    await eventually('it refuses a put, or has ended', async () => {
      const put = own.put('refused', 'written', { consistency: 'one' });
      await expect(put).rejects.toThrow();
      return node.exit === undefined || (await put.then(() => '', String)).includes('no node is ready');
    });
    if (node.exit === undefined) expect((await exit)?.exitCode).toBeGreaterThan(0);
    await todaysClient.increment('without the older node');
    await node.kill();
  }
  expect(await todaysClient.get('without the older node')).toBe('3');
  expect(await todaysClient.get('refused')).toBeUndefined();
}
