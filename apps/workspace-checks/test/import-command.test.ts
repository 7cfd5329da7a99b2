/** A large `kv import` against a cluster in this process. */
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import { expect, it, jest } from '@jest/globals';
import { run, systemIo } from '@kv/cli';
import { testCluster } from '@kv/simulator';

const keys = [...Array.from({ length: 7_000 }, (_, index) => `key ${index}`), 'job'];
const file = Buffer.from(keys.map((key) => JSON.stringify({ key, value: 'v' })).join('\n'));

it.each([
  ['reads few keys once all members have named their locks', false],
  ['reads few keys while a member is down', true],
])('kv import leaves a lock to its holder, and %s', async (_title, isOneDown) => {
  const cluster = await testCluster({ nodes: isOneDown ? 3 : 1, partitions: 64, time: 'ticking' });
  if (isOneDown) await cluster.nodes[2]!.stop();
  await cluster.client().lock('job', { ttlMs: 600_000 });
  const client = cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
  const reads = jest.spyOn(client, 'getEntry');
  const stdout = new PassThrough();
  await run(['import', 'backup', '--concurrency', '256'], {
    ...systemIo(new AbortController().signal),
    ...{ env: {}, stdout, stderr: new PassThrough() },
    nowMs: () => cluster.clock.nowMs(),
    connect: () => client,
    openFile: () => Promise.resolve({ stream: Readable.from([file]), bytes: file.length }),
  });
  await cluster.stop();
  expect(await text(stdout.end())).toBe('imported 7000, failed 0, invalid 0, skipped 1\n');
  expect(reads.mock.calls.length).toBeLessThan(5_500);
});
