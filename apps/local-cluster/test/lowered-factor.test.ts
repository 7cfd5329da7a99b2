/** Follows "A lost majority" of docs/TROUBLESHOOTING.md on real nodes. */
import { expect, it, jest } from '@jest/globals';

import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { runKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';
import { startAgain } from './start-again.js';

jest.setTimeout(300_000);

const stage = createStage();

it('the copies come back after a recovery has lowered the replication factor', async () => {
  // Each of four nodes has room for three quarters of the data, and not for all of it.
  const flags = ['--memory-limit', '36MiB'];
  const first = await stage.node('node1', ...flags);
  const kv = (...words: string[]) =>
    runKv(['--endpoints', first.address, '--timeout-ms', String(ampleMs), ...words]);
  const client = stage.client([first.address]);
  const join = async (...ids: string[]) => {
    const nodes = [];
    for (const id of ids) nodes.push(await stage.node(id, '--join', first.address, ...flags));
    await startAgain(nodes);
    await eventually('all four members own partitions', async () => {
      const { members } = await client.describe();
      return members.length === 4 && members.every(({ role }) => role === undefined);
    });
    return nodes;
  };
  await startAgain([first]);
  const [second, ...lost] = await join('node2', 'node3', 'node4');
  const keys = range(3_000).map(String);
  await inFlight(16, keys, (key) => client.put(key, 'x'.repeat(10_000), { consistency: 'all' }));
  await Promise.all(lost.map((node) => node.kill()));

  expect(await kv('recover', '--yes')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('the replication factor falls to 1'),
  });
  const added = await join('node5', 'node6');
  expect(await kv('node', 'factor', '3')).toMatchObject({ exitCode: 0 });

  await eventually('each key has three copies', async () => {
    const statuses = await Promise.all(
      [first, second!, ...added].map(({ address }) => client.status(address)),
    );
    return statuses.reduce((sum, status) => sum + status.keys, 0) === 3 * keys.length;
  });
});
