/** What `kv import` does with an input of some size, against a cluster in this process. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text as readText } from 'node:stream/consumers';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type CliIo, run, systemIo } from '@kv/cli';
import { KvClient } from '@kv/client';
import { testCluster, type TestCluster, type TestClusterOptions } from '@kv/simulator';
import xterm from '@xterm/headless';

const mebibyte = 1024 * 1024;

let directory: string;
let cluster: TestCluster;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kv-import-'));
});
afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.stop();
  await rm(directory, { recursive: true });
});

async function start(options: TestClusterOptions = {}): Promise<void> {
  cluster = await testCluster({ time: 'ticking', ...options });
}

async function fileOf(length: number, recordOf: (index: number) => object): Promise<string> {
  const path = join(directory, 'in.ndjson');
  await writeFile(
    path,
    Array.from({ length }, (_, index) => `${JSON.stringify(recordOf(index))}\n`).join(''),
  );
  return path;
}

/** Each line needs 14 kB of a node's memory. */
const pagesOf = (length: number, keys = length) =>
  fileOf(length, (index) => ({ key: `page:${index % keys}`, value: 'x'.repeat(10_000) }));

async function kv(words: string[], { isTTY = false, ...io }: Partial<CliIo> & { isTTY?: boolean } = {}) {
  const stdout = new PassThrough();
  const stderr = Object.assign(new PassThrough(), { isTTY, columns: 200 });
  const texts = Promise.all([readText(stdout), readText(stderr)]);
  const code = await run(words, {
    ...systemIo(new AbortController().signal),
    env: {},
    stdout,
    stderr,
    nowMs: () => cluster.clock.nowMs(),
    connect: (_, options) => cluster.client(options),
    ...io,
  });
  stdout.end();
  stderr.end();
  const [out, err] = await texts;
  return { code, stdout: out.trim(), stderr: err.trim() };
}

/** Returns the rows that a command leaves on a narrow terminal, without the time of an export. */
async function screenOf(words: string[], isTTY: boolean): Promise<string[]> {
  const terminal = new xterm.Terminal({
    cols: 60,
    scrollback: 9_999,
    convertEol: true,
    allowProposedApi: true,
  });
  const stream = Object.assign(new PassThrough(), { isTTY, columns: terminal.cols });
  const sent = readText(stream);
  await kv(words, { stdout: stream, stderr: stream });
  stream.end();
  const text = (await sent).replace(/moment \S+/, 'moment');
  await new Promise<void>((resolve) => terminal.write(text, resolve));
  const { active } = terminal.buffer;
  return Array.from({ length: active.length }, (_, row) => active.getLine(row)!.translateToString(true));
}

/** Returns a directory with a backup of the file. */
async function backupOf(path: string): Promise<string> {
  const destination = join(directory, 'backups');
  await start({ nodes: 1 });
  await kv(['import', path]);
  await kv(['backup', destination]);
  await cluster.stop();
  return destination;
}

describe('a large import', () => {
  it('reads few keys while a node is cut off, spares a lock, and lets the last lines win', async () => {
    await start({ partitions: 256 });
    const client = cluster.client();
    await client.lock('key:5999', { ttlMs: 600_000 });
    const path = await fileOf(12_000, (index) => ({ key: `key:${index % 6_000}`, value: `${index}` }));
    cluster.cutOff('b');
    const reads = jest.spyOn(KvClient.prototype, 'getEntry');
    const puts = jest.spyOn(KvClient.prototype, 'put');
    expect((await kv(['import', path])).stdout).toBe('imported 11998, failed 0, invalid 0, skipped 2');
    expect(Math.max(reads.mock.calls.length, puts.mock.calls.length)).toBeLessThan(6_000);
    const others: string[] = [];
    for await (const { key, value } of client.scan()) if (key !== `key:${+value - 6_000}`) others.push(value);
    expect(others).toEqual([expect.stringContaining('lock:')]);
  });

  it('stores every record when it is run again after an interruption', async () => {
    await start({ nodes: 1 });
    const path = await fileOf(5_000, (index) => ({ key: `key:${index}`, value: 'v' }));
    const interruption = new AbortController();
    const connect: CliIo['connect'] = (_, options) => {
      const client = cluster.client(options);
      const put = client.put.bind(client);
      return Object.assign(client, {
        put: (...given: Parameters<typeof put>) => put(...given).finally(() => interruption.abort()),
      });
    };
    expect(await kv(['import', path], { connect, signal: interruption.signal })).toMatchObject({ code: 3 });
    expect(await kv(['import', path])).toMatchObject({ code: 0 });
    expect((await cluster.client().status(cluster.endpoints[0]!)).keys).toBe(5_000);
  });
});

describe('an import into a smaller cache', () => {
  it.each([1, 3])('stores every key that must stay on %i nodes', async (nodes) => {
    await start({ nodes, memoryBytesMax: 2 * mebibyte, evictPrefixes: ['page:'] });
    const path = await fileOf(600, (index) =>
      index % 6 === 0
        ? { key: `user:${index}`, value: 'v' }
        : { key: `page:${index}`, value: 'x'.repeat(10_000) },
    );
    const sleep = (delayMs: number) => new Promise<void>((resolve) => cluster.timers.after(delayMs, resolve));
    expect(await kv(['import', path], { sleep })).toMatchObject({
      code: 0,
      stdout: 'imported 600, failed 0, invalid 0, skipped 0',
    });
    expect((await kv(['export', '--prefix', 'user:'])).stdout.split('\n')).toHaveLength(100);
  });
});

describe('the warning of memory', () => {
  const warning = /^warning: the input needs more memory than the nodes have.* of 2\.0 MiB on a/;

  it('comes before the first failure, and a pipe gets a line for each failure', async () => {
    await start({ nodes: 1, memoryBytesMax: 2 * mebibyte });
    const { code, stdout, stderr } = await kv(['import', await pagesOf(400)]);
    expect([code, stderr]).toEqual([3, expect.stringMatching(warning)]);
    expect(stdout).toContain(`failed ${stderr.split('\n').length - 1},`);
  });

  it('is given for a destination too, and a terminal counts the failures beyond a hundred', async () => {
    const destination = await backupOf(await pagesOf(400));
    await start({ nodes: 1, memoryBytesMax: 2 * mebibyte });
    const { stdout, stderr } = await kv(['import', destination], { isTTY: true });
    expect(stderr).toContain('warning: the input needs more memory');
    expect(stderr.match(/: failed: memory-full/g)).toHaveLength(100);
    expect(stderr).toContain(`${Number(/failed (\d+)/.exec(stdout)![1]) - 100} more failed as memory-full`);
  });

  it.each([
    ['it takes nine tenths of the limit', { nodes: 1 }, () => pagesOf(135), []],
    ['its keys repeat', { nodes: 1 }, () => pagesOf(400, 50), []],
    ['the prefix leaves most of it out', { nodes: 1 }, () => pagesOf(400), ['--prefix', 'page:7']],
    ['the nodes share it', { nodes: 3, replicationFactor: 1 }, () => pagesOf(250), []],
  ])('is not given for an input that fits because %s', async (_, options, input, flags) => {
    await start({ ...options, memoryBytesMax: 2 * mebibyte });
    expect(await kv(['import', await input(), ...flags])).toMatchObject({ code: 0, stderr: '' });
  });

  it.each([
    [90, ''],
    [130, expect.stringMatching(/^warning: keys under an --evict-prefix will be evicted[^\n]*$/)],
  ])('names eviction only if %i keys of a cache pass its threshold', async (keys, stderr) => {
    await start({ nodes: 1, memoryBytesMax: 2 * mebibyte, evictPrefixes: ['page:'] });
    expect(await kv(['import', await pagesOf(keys)])).toMatchObject({ code: 0, stderr });
  });

  it('does not stop the import if the nodes do not tell their limits', async () => {
    await start({ nodes: 1 });
    jest.spyOn(KvClient.prototype, 'status').mockRejectedValue(new Error('no status'));
    expect(await kv(['import', await pagesOf(50)])).toMatchObject({ code: 0, stderr: '' });
  });
});

describe('the progress', () => {
  /** Every pause of the command ends in the next turn of the event loop. */
  const sleep = () => new Promise<void>((resolve) => void setImmediate(resolve));

  it.each([
    ['a file', (path: string) => Promise.resolve(path)],
    ['a destination', backupOf],
  ])('of importing %s names each phase and its share', async (_, sourceOf) => {
    const source = await sourceOf(await pagesOf(60));
    await start({ nodes: 1 });
    for (const { stderr } of [
      await kv(['import', source], { isTTY: true }),
      await kv(['import', source, '--progress'], { sleep }),
    ])
      expect(stderr).toMatch(/checking \d+ %.*importing \d+ %/s);
    expect((await kv(['import', source], { sleep })).stderr).toBe('');
  });

  it('counts the records that are finished, and not the bytes that were read ahead', async () => {
    await start({ nodes: 1 });
    const path = await fileOf(200, (index) => ({ key: `key:${index}`, value: 'v' }));
    const { stderr } = await kv(['import', path, '--progress', '--concurrency', '1'], { sleep });
    const lines = [...stderr.matchAll(/^importing (\d+) %.*imported (\d+)/gm)];
    expect(lines.length).toBeGreaterThan(2);
    for (const [, percent, imported] of lines)
      expect(Math.abs(+percent! - +imported! / 2)).toBeLessThanOrEqual(1);
  });

  it.each([
    ['a check', (path: string) => ['import', '--dry-run', path]],
    ['an import', (path: string) => ['import', path]],
    ['an export', () => ['export']],
  ])('leaves the screen as %s without a bar would', async (_, wordsOf) => {
    const lines = [{ key: 'a', value: '1', encoding: 'base64' }, { key: 'b' }, { key: 'c' }];
    const path = await fileOf(lines.length, (index) => lines[index]!);
    const screens: string[][] = [];
    for (const isTTY of [true, false]) {
      if (!isTTY) await cluster.stop();
      await start({ nodes: 1 });
      await cluster.client().put('long', 'x'.repeat(100));
      screens.push(await screenOf(wordsOf(path), isTTY));
    }
    const [withBar, without] = screens as [string[], string[]];
    expect(without.filter((row) => row.length === 60).length).toBeGreaterThan(0);
    expect(withBar).toEqual(without);
  });

  it('of an export has a rate, and a share unless a prefix hides the total', async () => {
    await start();
    await kv(['import', await pagesOf(60)]);
    const words = ['export', '--no-consistent', join(directory, 'out')];
    expect((await kv(words, { isTTY: true })).stderr).toMatch(/exporting \d+ %.*: \d+ keys, \d+ a second/);
    const { stderr } = await kv([...words, '--prefix', 'page:', '--progress'], { sleep });
    expect(stderr).toMatch(/^exporting: \d+ keys, \d+ a second$/m);
  });

  it('stays out of an export that shares its stream', async () => {
    await start({ nodes: 1 });
    await kv(['import', await pagesOf(60)]);
    const result = await kv(['export', '--progress'], { sleep, isSameFile: () => true });
    expect(result).toMatchObject({ code: 0, stderr: '' });
  });
});
