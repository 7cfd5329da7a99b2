/** A follower stores the changes of real nodes in a real S3 server, while each of them is killed in turn. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import { expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { findFreePorts } from '../../src/index.js';
import { eventually } from '../eventually.js';
import { range } from '../in-flight.js';
import { runKv, startKv } from '../run-command.js';
import { createStage, isLight } from '../stage.js';
import { startAgain } from '../start-again.js';
import { entriesUnder } from '../watching.js';
import { readDeployFile, withTools } from './deploy-files.js';

interface Write {
  readonly value: string | undefined;
  readonly beganMs: number;
  /** It stays Infinity if the write has failed. */
  endedMs: number;
}

interface S3Module {
  readonly portsNeeded: number;
  readonly startS3Server: (
    options: object,
  ) => Promise<
    { variables: Record<string, string> } & Record<'start' | 'kill' | 'remove', () => Promise<void>>
  >;
}

const stage = createStage({ isOnDisk: true });
const destination = 's3://backups/of a/cluster';
const metric = 'kv_backup_restorable_time_seconds';
const restores = isLight ? 5 : 20;

withTools('weed')('a backup in a bucket (needs weed)', () => {
  it('restores times from the first to the last, although nodes, the follower and the server were killed', async () => {
    const { startS3Server, portsNeeded } = (await import(
      new URL('../../../../deploy/test/s3-server.mjs', import.meta.url).href
    )) as S3Module;
    const server = await startS3Server({ firstPort: await findFreePorts(portsNeeded) });
    stage.atEnd(server.remove);
    const cluster = await stage.cluster();
    const target = await stage.cluster({ nodes: 1 });
    const port = await findFreePorts(1);
    const envOf = ({ endpoints }: typeof cluster) => ({
      env: { ...server.variables, KV_ENDPOINTS: endpoints.join() },
    });
    const follow = (...words: string[]) => {
      const started = startKv(['backup', destination, '--follow', ...words], envOf(cluster));
      stage.atEnd(() => started.child.kill('SIGKILL'));
      return started;
    };
    const metricsText = (): Promise<string> =>
      fetch(`http://127.0.0.1:${port}/metrics`, { headers: { connection: 'close' } }).then(
        (response) => response.text(),
        String,
      );
    const storedMs = async (): Promise<number> =>
      1_000 * Number(new RegExp(`^${metric} (.*)`, 'm').exec(await metricsText())?.[1]);
    const untilStored = (atMs = Date.now()) =>
      eventually('the follower has stored the present', async () => (await storedMs()) > atMs);
    const load = startLoad(stage.client(cluster.endpoints));
    stage.atEnd(load.stop);

    let follower = follow('--http-port', String(port));
    await untilStored();
    for (const node of cluster.nodes) await node.kill().then(() => startAgain([node]));
    await untilStored();
    follower.child.kill('SIGKILL');
    await follower.outcome;
    follower = follow('--http-port', String(port));
    const second = follow();
    await untilStored();
    await server.kill();
    second.child.kill('SIGKILL');
    await server.start();
    await untilStored();
    const metrics = await metricsText();
    await load.stop();
    follower.child.kill('SIGTERM');
    expect(await follower.outcome).toMatchObject({
      exitCode: 0,
      stderr: expect.not.stringContaining('Warning'),
    });

    const listed = await runKv(['backup', 'list', destination, '--json'], envOf(target));
    const { spans, missing } = JSON.parse(listed.stdout) as {
      spans: { from: string; to: string }[];
      missing: [];
    };
    expect(missing).toEqual([]);
    const times = spans.flatMap(({ from, to }) =>
      range(1 + Math.floor((Date.parse(to) - Date.parse(from)) / 100)).map(
        (step) => Date.parse(from) + 100 * step,
      ),
    );
    const shares = range(restores).map((index) => index / (restores - 1));
    const restored = stage.client(target.endpoints);
    for (const atMs of shares.map((share) => times[Math.floor(share * (times.length - 1))]!)) {
      await restored.clear({ prefix: 'key:' });
      const outcome = await runKv(
        ['import', destination, '--at', new Date(atMs).toISOString()],
        envOf(target),
      );
      expect(outcome).toMatchObject({ exitCode: 0, stderr: '' });
      const entries = await entriesUnder(restored, '');
      expect(
        [...load.writes].filter(([key, writes]) => !mayShow(writes, entries[key], atMs)).map(([key]) => key),
      ).toEqual([]);
    }
    expect(new Set(readDeployFile('prometheus/alerts.yaml').match(/kv_backup_\w+/g))).toEqual(
      new Set(metrics.match(/^\w+/gm)),
    );
  }, 400_000);
});

/** Each key has one writer. Some keys change all the time, and others so seldom that a lost change would stay lost. */
function startLoad(client: KvClient) {
  const writes = new Map(range(200).map((index) => [`key:${index}`, [] as Write[]]));
  const end = new AbortController();
  setMaxListeners(writes.size, end.signal);
  const writers = [...writes].map(async ([key, own], index) => {
    for (let count = index; !end.signal.aborted; count += 1) {
      const value = count % 5 === 0 ? undefined : String(count);
      const write: Write = { value, beganMs: Date.now(), endedMs: Infinity };
      own.push(write);
      await (value === undefined ? client.delete(key) : client.put(key, value)).then(
        () => (write.endedMs = Date.now()),
        String,
      );
      await sleep(50 + index ** 2, undefined, { signal: end.signal }).catch(String);
    }
  });
  const stop = (): Promise<unknown> => {
    end.abort();
    return Promise.all(writers);
  };
  return { writes, stop };
}

/** Returns whether the key may have had this value at some moment from 3 s before the time to 1 s after it. */
function mayShow(writes: readonly Write[], value: string | undefined, atMs: number): boolean {
  const all = [{ value: undefined, beganMs: 0, endedMs: 0 }, ...writes];
  const lastBefore = all.findLastIndex(({ endedMs }) => endedMs < atMs - 3_000);
  return all.some(
    (write, index) =>
      write.value === value &&
      write.beganMs <= atMs + 1_000 &&
      (index >= lastBefore || write.endedMs === Infinity),
  );
}
