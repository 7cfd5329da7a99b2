/** `kv watch` against a cluster in this process. */
import { createInterface } from 'node:readline';
import { PassThrough, Writable } from 'node:stream';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type CliClient, type CliIo, run, systemIo } from '@kv/cli';
import type { KvClient, WatchEvent } from '@kv/client';
import { KvError } from '@kv/errors';
import { testCluster, type TestCluster } from '@kv/simulator';

let cluster: TestCluster;
let client: KvClient;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
  client = cluster.client();
});
afterAll(() => cluster.stop());

/** `out` and `err` wait for the next line, and give undefined once the command has ended without another. */
function kvWatch(line: string, io: Partial<CliIo> = {}) {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const interrupt = new AbortController();
  const code = run(['watch', '--timeout-ms', '30000', ...line.split(' ')], {
    ...systemIo(interrupt.signal),
    env: {},
    stdout,
    stderr,
    connect: (_, options) => cluster.client(options),
    ...io,
  }).finally(() => [stdout.end(), stderr.end()]);
  const linesOf = (input: PassThrough) => {
    const lines = createInterface({ input })[Symbol.asyncIterator]();
    return async () => (await lines.next()).value;
  };
  const ctrlC = (): Promise<number> => {
    interrupt.abort();
    return code;
  };
  return { code, ctrlC, out: linesOf(stdout), err: linesOf(stderr) };
}

/** A client whose watch tells these events, and then fails. */
function scripted(events: Iterable<WatchEvent<Uint8Array, Uint8Array>>, failure: Error): Partial<CliIo> {
  async function* watch() {
    yield* events;
    await Promise.reject(failure);
  }
  return { connect: () => ({ watch, close: () => Promise.resolve() }) as unknown as CliClient };
}

const synced = { type: 'synced', atMs: 1 } as const;
const stale = { type: 'stale', error: new KvError('unavailable', 'no node answers') } as const;
const denied = new KvError('permission-denied', 'ada may not read it');

describe('kv watch', () => {
  it('prints the entries and then each change on one line, until Ctrl-C', async () => {
    await client.put('p:old', 'one');
    const { out, err, ctrlC } = kvWatch('--prefix p:');
    expect([await out(), await err()]).toEqual(['put\tp:old\tone', 'synced']);
    await client.put('other', 'v');
    await client.put('p:a\tb', '\u001b[2Jtwo\nlines');
    expect(await out()).toBe('put\tp:a\\tb\t\\x1b[2Jtwo\\nlines');
    await client.delete('p:old');
    expect(await out()).toBe('gone\tp:old');
    expect([await ctrlC(), await out(), await err()]).toEqual([0, undefined, undefined]);
  });

  it('follows one key, and prints every event as JSON, with bytes as base64', async () => {
    const bytes = cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
    const key = Uint8Array.of(0xff);
    const { version } = await bytes.put(key, 'text', { ttlMs: 600_000 });
    await bytes.put(Uint8Array.of(0xff, 0), 'a longer key');
    const { expiresAtMs } = (await bytes.getEntry(key))!;
    const json = kvWatch('--key /w== --base64 --json');
    const next = async () => JSON.parse((await json.out())!) as { type: string };
    expect(await next()).toEqual({ type: 'put', keyBase64: '/w==', value: 'text', expiresAtMs, version });
    expect(await next()).toEqual({ type: 'synced', atMs: expect.any(Number) });
    const plain = kvWatch('--key /w== --base64');
    expect([await plain.out(), await plain.ctrlC()]).toEqual(['put\t/w==\tdGV4dA==', 0]);
    await bytes.delete(key);
    let event = await next();
    while (event.type === 'synced') event = await next();
    expect([event, await json.ctrlC()]).toEqual([{ type: 'gone', keyBase64: '/w==' }, 0]);
  });

  it('tells people only changes of state, programs every event, and both why it has ended', async () => {
    const io = scripted([stale, synced, synced, stale, synced], denied);
    const { err, code } = kvWatch('--prefix p', io);
    expect([await code, await err(), await err(), await err(), await err()]).toEqual([
      3,
      'synced',
      'stale: unavailable: no node answers',
      'synced',
      'kv: permission-denied: ada may not read it',
    ]);
    const { out } = kvWatch('--json', io);
    expect([await out(), await out(), await out()].map((line) => JSON.parse(line!) as unknown)).toEqual([
      synced,
      synced,
      { type: 'stale', error: expect.objectContaining({ code: 'unavailable', message: 'no node answers' }) },
    ]);
  });

  it('takes no event while its output is full, and ends quietly when the pipe is closed', async () => {
    let taken = 0;
    function* endless() {
      for (; taken < 10_000; taken += 1) yield synced;
    }
    const stdout = new Writable({ highWaterMark: 100, write: () => undefined });
    const { code, err } = kvWatch('--json', { ...scripted(endless(), denied), stdout });
    while (!stdout.writableNeedDrain) await new Promise(setImmediate);
    stdout.destroy(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
    expect([await code, await err()]).toEqual([0, undefined]);
    expect(taken).toBeLessThan(10);
  });

  it.each(['--prefix a --key b', '--key=', '--key ! --base64', 'bare'])(
    'refuses %s as wrong usage',
    async (line) => {
      expect(await kvWatch(line).code).toBe(2);
    },
  );

  it('fails if the cluster cannot be reached at the start', async () => {
    for (const node of cluster.nodes) node.kill();
    const { code, out, err } = kvWatch('--timeout-ms 300 --json');
    expect([await code, await out()]).toEqual([3, undefined]);
    expect(await err()).toMatch(/^\{"error":\{"code":"(unavailable|timeout)"/);
  });
});
