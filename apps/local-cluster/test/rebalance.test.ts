import { describe, expect, it, jest } from '@jest/globals';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { keepWritingDuring } from './keep-writing.js';
import { isInHistory, loadReleased, releases } from './released.js';
import { runKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { startAgain } from './start-again.js';

// The first run builds the release.
jest.setTimeout(600_000);

const stage = createStage();

(isInHistory(releases['0.1']) ? describe : describe.skip)(
  'beside release 0.1 (needs the git history)',
  () => {
    it('founders of both releases form one cluster, which is upgraded and rebalanced under load', async () => {
      const released = await loadReleased(releases['0.1']);
      const basePort = await findFreePorts(5);
      const places = range(5).map((index) => ({ id: `node${index + 1}`, port: basePort + index }));
      const peers = places.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join();
      const nodeAt = async (
        index: number,
        create = createLocalNode,
        directory?: string,
      ): Promise<LocalNode> => {
        const dataDirectory = directory ?? (await stage.directory());
        const node = create({ ...places[index]!, dataDirectory, arguments: ['--peers', peers] });
        stage.atEnd(() => node.kill());
        return node;
      };
      const todays = await Promise.all(range(4).map((index) => nodeAt(index)));
      const older = await nodeAt(4, released.cluster.createLocalNode);
      const kv = (...words: string[]) => runKv(['--endpoints', todays[0]!.address, ...words]);

      // Today's nodes have founded a grouped cluster by the time that the older one starts.
      for (const node of todays) node.start();
      const observer = stage.client([todays[0]!.address]);
      await eventually('node1 answers', () => observer.status(todays[0]!.address).then(Boolean, () => false));
      older.start();
      await Promise.all([...todays, older].map((node) => node.waitUntilServing()));

      const client = new released.client.KvClient([older.address, todays[0]!.address], {
        timeoutMs: ampleMs,
      });
      stage.atEnd(() => client.close());
      const acknowledged = new Map<string, string>();
      const operate = async (): Promise<void> => {
        expect((await kv('node', 'rebalance')).stderr).toContain('upgrade the others');
        await older.stop();
        await startAgain([await nodeAt(4, createLocalNode, older.dataDirectory)]);
        expect((await kv('doctor')).stdout).toContain(
          'scattered over 10 replica sets, where about 4 would do',
        );
        expect((await kv('plan', 'rebalance')).stdout).toContain('replica sets: 10 now, 4 afterwards');
        expect(await kv('node', 'rebalance')).toMatchObject({
          exitCode: 0,
          stderr: expect.stringMatching(/done\n$/),
        });
        expect((await kv('node', 'rebalance')).stdout).toBe(
          'nothing to move: the partitions lie in 4 replica sets\n',
        );
      };
      await keepWritingDuring(operate, { client, writers: 4, acknowledged });
      expect(await client.getMany([...acknowledged.keys()])).toEqual([...acknowledged.values()]);
    });
  },
);
