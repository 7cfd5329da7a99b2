/** Starts test clusters with queues and the `kv` command, and stops them after each test. */
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import { afterEach } from '@jest/globals';
import { run, systemIo } from '@kv/cli';
import { Queue, type QueueStore } from '@kv/queue';
import { testCluster, type TestCluster } from '@kv/simulator';

const clusters: TestCluster[] = [];
afterEach(() => Promise.all(clusters.splice(0).map((cluster) => cluster.stop())));

export async function start(options: Parameters<typeof testCluster>[0] = {}) {
  const cluster = await testCluster({ ...options, time: 'ticking' });
  clusters.push(cluster);
  const { clock, timers } = cluster;
  const queueOf = <Data>(store: QueueStore = cluster.client(), name = 'mail') =>
    new Queue<Data>(store, name, { clock, timers });
  async function until(isReached: () => unknown) {
    while (!(await isReached())) await new Promise<void>((resolve) => timers.after(10, resolve));
  }
  async function kv(line: string, input = '') {
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const texts = Promise.all([text(stdout), text(stderr)]);
    const code = await run(line.split(' '), {
      ...systemIo(new AbortController().signal),
      env: {},
      stdin: () => Readable.from([Buffer.from(input)]),
      stdout,
      stderr,
      connect: (_, options) => cluster.client(options),
    });
    for (const stream of [stdout, stderr]) stream.end();
    const [out, err] = await texts;
    return { code, stdout: out, stderr: err };
  }
  return { cluster, queueOf, until, kv };
}

export const quiet = { onError: () => undefined };
