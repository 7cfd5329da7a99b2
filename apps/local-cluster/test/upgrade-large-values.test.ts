import { readFile } from 'node:fs/promises';

import { beforeAll, describe, expect, it, jest } from '@jest/globals';
import { isCommitTooLarge, type KvClient, valueBytesMax } from '@kv/client';
import { open } from '@kv/storage';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { eventually } from './eventually.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { type ReleasedCluster, startReleasedCluster, untilServing } from './rolling-upgrade.js';
import { createStage } from './stage.js';

// The first run builds the release.
jest.setTimeout(600_000);

const largestBefore = 'v'.repeat(2 ** 20);
const largest = 'v'.repeat(valueBytesMax);
const puts = (keys: readonly string[], value: string) => ({
  writes: keys.map((key) => ({ type: 'put', key, value }) as const),
});

(isInHistory(releases['0.8']) ? describe : describe.skip)(
  'large values beside release 0.8 (needs the git history)',
  () => {
    const stage = createStage();
    let cluster: ReleasedCluster;
    let older: LocalNode;
    let upgraded: LocalNode;
    let client: KvClient;

    async function replace(from: LocalNode, to: LocalNode): Promise<void> {
      await from.stop();
      to.start();
      await untilServing(cluster.todaysClient, to);
    }

    async function expectRefused(through: KvClient, culprit: string): Promise<void> {
      for (const write of [
        () => through.put('large', `${largestBefore}v`),
        () => through.put('large', largest, { consistency: 'linearizable' }),
        () => through.update('large', () => `${largestBefore}v`),
        () => through.commit(puts(['large', 'other'], `${largestBefore}v`)),
        () =>
          through.commit({
            writes: [...puts(['a'], 'small').writes, ...puts(['large'], `${largestBefore}v`).writes],
          }),
      ])
        await expect(write()).rejects.toMatchObject({
          code: 'unimplemented',
          outcome: 'not-applied',
          key: 'large',
          message: expect.stringContaining(`an older release runs on ${culprit}`),
        });
      expect(await through.commit(puts(['a', 'b', 'c'], largestBefore)).catch(isCommitTooLarge)).toBe(true);
      expect(await through.has('large')).toBe(false);
    }

    async function expectStartRefused(node: LocalNode, reason: string): Promise<void> {
      stage.atEnd(() => node.kill());
      node.start();
      expect((await node.exit)?.exitCode).toBeGreaterThan(0);
      await eventually(`its log says "${reason}"`, async () =>
        (await readFile(node.logPath, 'utf8')).includes(reason),
      );
    }

    beforeAll(async () => {
      cluster = await startReleasedCluster(stage, await loadReleased(releases['0.8']));
      for (const node of cluster.nodes) {
        const after = createLocalNode({ ...node, arguments: cluster.flags });
        stage.atEnd(() => after.kill());
        await replace(node, after);
        older = node;
        upgraded = after;
      }
      client = stage.client([cluster.nodes[0]!.address]);
    });

    it('a node can be rolled back after values of 1 MiB, in intents and in a commit of 3 MiB', async () => {
      await client.put('a', largestBefore, { consistency: 'all' });
      await client.commit(puts(['a', 'b', 'c'], largestBefore));
      await replace(upgraded, older);
      expect((await stage.client([older.address]).get('c')) === largestBefore).toBe(true);
    });

    it('a newer node refuses them, and names the older one', () => expectRefused(client, older.id));

    it('the client does not send them to the older node', () =>
      expectRefused(stage.client([older.address]), 'this node'));

    it('they stay refused while the older node is down', async () => {
      await older.stop();
      await expectRefused(client, older.id);
    });

    it('they are stored after the upgrade, and a released client reads them', async () => {
      await replace(older, upgraded);
      await client.put('large', largest, { consistency: 'all' });
      const values = [await cluster.releasedClient.get('large')];
      for await (const { value } of cluster.releasedClient.scan({ prefix: 'large' })) values.push(value);
      expect(values.map((value) => value === largest)).toEqual([true, true]);
    });

    it('the release then refuses the directory, and cannot join', async () => {
      await upgraded.stop();
      await expectStartRefused(older, 'has format version 6');
      const { id, port, dataDirectory } = await stage.node('node4');
      const newcomer = { id, port, dataDirectory, arguments: ['--join', cluster.nodes[0]!.address] };
      await expectStartRefused(
        cluster.released.cluster.createLocalNode(newcomer),
        'runs an older release than the cluster',
      );
    });

    it('the release still opens an embedded store that has a large value', async () => {
      const directory = await stage.directory();
      const store = await open(directory);
      await store.put('large', largest);
      await store.close();
      const released = await cluster.released.storage.open(directory);
      stage.atEnd(() => released.close());
      expect(released.get('large') === largest).toBe(true);
    });
  },
);
