import { readFile } from 'node:fs/promises';

import { describe, expect, it, jest } from '@jest/globals';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { eventually } from './eventually.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { startReleasedCluster } from './rolling-upgrade.js';
import { runKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { startAgain } from './start-again.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();
const advice = 'upgrade all nodes to 0.17 first';

function untilLogHasAdvice({ logPath }: LocalNode): Promise<void> {
  return eventually('the log has the advice', async () => (await readFile(logPath, 'utf8')).includes(advice));
}

(isInHistory(releases['0.8']) ? describe : describe.skip)(
  'releases that are too old (needs the git history)',
  () => {
    it.each(['0.8', '0.16'] as const)(
      'a new node among nodes of %s names the upgrade step, does not serve, and can be rolled back',
      async (version) => {
        const { nodes, flags, releasedClient, todaysClient } = await startReleasedCluster(
          stage,
          await loadReleased(releases[version]),
        );
        const older = nodes[0]!;
        await releasedClient.put('key', 'value', { consistency: 'all' });
        await older.stop();
        const newer = createLocalNode({ ...older, arguments: flags });
        stage.atEnd(() => newer.kill());

        newer.start();

        await untilLogHasAdvice(newer);
        expect(await todaysClient.status(newer.address)).toMatchObject({ serving: false });
        await newer.stop();
        await startAgain([older]);
        await eventually(
          'all three answer',
          async () => (await releasedClient.get('key', { consistency: 'all' })) === 'value',
        );
      },
    );

    it('a node of 0.16 cannot join, and its client is served', async () => {
      const released = await loadReleased(releases['0.16']);
      const { endpoints } = await stage.cluster();
      const { id, port, dataDirectory } = await stage.node('node4');
      const older = released.cluster.createLocalNode({
        id,
        port,
        dataDirectory,
        arguments: ['--join', endpoints[0]!],
      });
      stage.atEnd(() => older.kill());

      older.start();

      expect((await older.exit)?.exitCode).toBeGreaterThan(0);
      await untilLogHasAdvice(older);
      const client = new released.client.KvClient([...endpoints], { timeoutMs: ampleMs });
      stage.atEnd(() => client.close());
      await client.put('key', 'value');
      expect(await client.get('key')).toBe('value');
    });

    it('the client and kv refuse nodes of 0.16 with the upgrade step, and kv status shows their version', async () => {
      const { nodes, todaysClient } = await startReleasedCluster(stage, await loadReleased(releases['0.16']));
      const kv = (...words: string[]) => runKv(['--endpoints', nodes[0]!.address, ...words]);

      await expect(todaysClient.put('key', 'value')).rejects.toMatchObject({
        code: 'unimplemented',
        outcome: 'not-applied',
        message: expect.stringContaining(advice),
      });
      expect((await kv('get', 'key')).stderr).toContain(advice);
      expect((await kv('doctor')).stdout).toContain('use the kv of the release');
      expect(await kv('status')).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining('0.16.0'),
      });
    });
  },
);
