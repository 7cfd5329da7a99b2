import { cp, mkdtemp, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  encodeIntent,
  encodeRecord,
  nodeFileSystem,
  open,
  openEngine,
  type RecordFields,
  statusKeyOf,
  systemClock,
  systemTimers,
} from '@kv/storage';

import { FakeStore, runCli, type RunResult } from './fake-io.js';

let folder: string;
let directory: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kv-cli-test-'));
  directory = join(folder, 'data');
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const storage = (...words: string[]): Promise<RunResult> => {
  const store = new FakeStore();
  store.nowMs = Date.now();
  return runCli(store, ['storage', ...words]);
};
const jsonOf = ({ stdout }: RunResult): unknown => JSON.parse(stdout);
const linesOf = ({ stdout }: RunResult): unknown[] =>
  stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line): unknown => JSON.parse(line));

/**
 * A snapshot with three keys, and a log that deletes one and adds two. Closed in good order, or (`crashed`) as a process that
 * was killed leaves it.
 */
async function filled({ crashed = false } = {}): Promise<void> {
  const store = await open(directory, { valueEncoding: 'binary' });
  await store.put('a', 'one');
  await store.put('b', Uint8Array.of(255, 0));
  await store.put('gone', 'soon');
  await store.snapshot();
  await store.delete('gone');
  await store.put('a', 'two');
  await store.put('short', 'lived', { ttlMs: 1 });
  const copy = join(folder, 'copy');
  // `cp` throws on the lock's socket.
  if (crashed) await cp(directory, copy, { recursive: true, filter: (path) => !path.includes('LOCK.held-') });
  await store.close();
  if (crashed) directory = copy;
  await new Promise((resolve) => setTimeout(resolve, 5));
}

async function newestLog(): Promise<string> {
  const logs = (await readdir(directory)).filter((name) => name.startsWith('log-'));
  const filledLogs = [];
  for (const name of logs.sort()) {
    const bytes = await readFile(join(directory, name));
    if (bytes.includes('lived')) filledLogs.push(join(directory, name));
  }
  return filledLogs.at(-1)!;
}

async function contents(): Promise<unknown> {
  const names = (await readdir(directory)).sort();
  return Promise.all(
    names.map(async (name) => [name, (await readFile(join(directory, name))).toString('hex')]),
  );
}

describe('kv storage verify', () => {
  it('tells of every file and what opening finds, and changes nothing', async () => {
    await filled();
    const before = await contents();
    const result = await storage('verify', directory);
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(result.stdout).toMatch(/^snapshot-\d+\.kv +snapshot +\d+ +\d+ +3 +intact$/m);
    expect(result.stdout).toMatch(/^log-\d+\.kv +log +\d+ +3 +3 +intact$/m);
    expect(result.stdout).toMatch(/^opening reads 6 records: .*\nintact\n$/m);
    expect(jsonOf(await storage('verify', directory, '--json'))).toMatchObject({
      verdict: 'intact',
      recovery: { records: 6, cutBytes: 0, damage: [] },
    });
    expect(await contents()).toEqual(before);
  });

  it('finds a flipped bit, names the file and ends with code 3', async () => {
    await filled();
    const log = await newestLog();
    const bytes = await readFile(log);
    bytes[bytes.indexOf('lived')]! ^= 1;
    await writeFile(log, bytes);
    const result = await storage('verify', directory);
    expect(result.code).toBe(3);
    expect(result.stdout).toMatch(/^log-\d+\.kv .* damaged: /m);
    expect(result.stdout).toMatch(/^opening marks \d+ partitions? that may have lost records: /m);
    expect(result.stdout).toMatch(/\ndamaged\n$/);
    // As the report says, the store opens, and refuses to read keys that may be lost.
    const store = await open(directory);
    expect(store.get('a')).toBe('two');
    expect(() => store.get('short')).toThrow(expect.objectContaining({ code: 'corrupt' }));
    await store.close();
  });

  it('takes a cut end for no damage, and names its possible causes', async () => {
    await filled({ crashed: true });
    const log = await newestLog();
    await truncate(log, (await readFile(log)).indexOf('lived') + 2);
    const result = await storage('verify', directory);
    expect(result.code).toBe(0);
    expect(result.stderr).toMatch(/has locked the directory, or died without releasing it/);
    expect(result.stdout).toMatch(
      /^opening cuts \d+ bytes at the end of the log: process \d+ is still writing .* a crash .* or the disk has lost them$/m,
    );
    expect(result.stdout).toMatch(/intact but for \d+ bytes of an unfinished batch/);
  });

  it('finds a log that a copy cut short after the store was closed', async () => {
    await filled();
    const log = await newestLog();
    await truncate(log, (await readFile(log)).indexOf('lived') + 2);
    const result = await storage('verify', directory);
    expect(result.code).toBe(3);
    expect(result.stdout).toMatch(/^log-\d+\.kv .* damaged: it was cut short/m);
  });

  async function raiseVersion(): Promise<void> {
    const path = join(directory, 'MANIFEST');
    await writeFile(path, (await readFile(path, 'utf8')).replace(/^(\S+) \d+ /, '$1 99 '));
  }

  async function keepOnlyForeignManifest(): Promise<void> {
    for (const name of await readdir(directory)) await rm(join(directory, name));
    await writeFile(join(directory, 'MANIFEST'), 'MANIFEST-000001\n');
  }

  it.each([
    ['another program', keepOnlyForeignManifest],
    ['format version 99', raiseVersion],
  ])('refuses a directory of %s as opening does, and leaves it alone', async (reason, change) => {
    await filled();
    await change();
    const before = await contents();
    const result = await storage('verify', directory);
    expect(result).toMatchObject({ code: 3, stderr: '' });
    expect(result.stdout).toMatch(/\nrefused: .*MANIFEST/);
    expect(result.stdout).not.toContain('kv storage dump');
    const opened = open(directory);
    await expect(opened).rejects.toMatchObject({ code: 'corrupt', message: expect.stringMatching(reason) });
    for (const command of ['stats', 'dump']) {
      expect(await storage(command, directory)).toMatchObject({
        code: 3,
        stdout: '',
        stderr: expect.stringMatching(/^kv: corrupt: .*MANIFEST/),
      });
    }
    expect(await contents()).toEqual(before);
  });

  it('offers a dump once a MANIFEST of an unknown version is moved away', async () => {
    await filled();
    await raiseVersion();
    await rename(join(directory, 'MANIFEST'), join(folder, 'MANIFEST'));
    expect((await storage('verify', directory)).stdout).toContain('kv storage dump can save');
    const dump = await storage('dump', directory);
    expect(dump).toMatchObject({ code: 3, stderr: expect.stringMatching(/MANIFEST.*names of the files/) });
    expect(linesOf(dump)).toHaveLength(2);
  });

  it('says which process has the directory', async () => {
    const store = await open(directory);
    await store.put('a', '1');
    const { stderr } = await storage('verify', directory);
    expect(stderr).toContain(`process ${process.pid} has locked the directory`);
    await store.close();
  });

  it('finds the store in the directory of a node', async () => {
    directory = join(folder, 'data', 'store');
    await filled();
    await writeFile(join(folder, 'data', 'node.json'), '{}');
    expect(await storage('verify', join(folder, 'data'))).toMatchObject({ code: 0, stderr: '' });
  });

  it('wants a directory that is there', async () => {
    expect(await storage('verify', join(folder, 'absent'))).toMatchObject({ code: 2, stdout: '' });
    expect(await storage('verify')).toMatchObject({ code: 2 });
    expect(await storage()).toMatchObject({ code: 2 });
  });
});

describe('kv storage dump', () => {
  it('prints what is there as export does, so that import takes it', async () => {
    await filled();
    const result = await storage('dump', directory);
    expect(result).toMatchObject({ code: 0, stderr: 'dumped 2\n' });
    expect(linesOf(result)).toHaveLength(2);
    expect(linesOf(result)).toEqual(
      expect.arrayContaining([
        { key: 'a', value: 'two' },
        { key: 'b', valueBase64: '/wA=' },
      ]),
    );
    const cluster = new FakeStore();
    expect(await runCli(cluster, ['import'], { stdin: result.stdout })).toMatchObject({ code: 0 });
    expect([...cluster.entries.keys()].sort()).toEqual(['a', 'b']);
    expect(linesOf(await storage('dump', directory, '--prefix', 'b'))).toHaveLength(1);
    const stderr = expect.stringContaining('takes no wildcard');
    expect(await storage('dump', directory, '--prefix', 'b*')).toMatchObject({ code: 2, stderr });
  });

  it('prints versions, and what was replaced, when asked', async () => {
    await filled();
    const all = linesOf(await storage('dump', directory, '--all'));
    const version = { timestamp: expect.any(Number), node: 0 };
    expect(all).toContainEqual({ key: 'short', value: 'lived', expiresAtMs: expect.any(Number), version });
    const history = linesOf(await storage('dump', directory, '--history'));
    expect(history).toHaveLength(6);
    const where = { file: expect.stringMatching(/^log-/), batch: expect.any(Number), version };
    expect(history.slice(3)).toEqual([
      { ...where, key: 'gone', tombstone: true },
      { ...where, key: 'a', value: 'two' },
      { ...where, key: 'short', value: 'lived', expiresAtMs: expect.any(Number) },
    ]);
  });

  it('gives what is left of a damaged directory, and says that something may be lost', async () => {
    await filled();
    const log = await newestLog();
    const bytes = await readFile(log);
    bytes[bytes.indexOf('two')]! ^= 1;
    await writeFile(log, bytes);
    const result = await storage('dump', directory);
    expect(result.code).toBe(3);
    expect(result.stderr).toMatch(/may have lost records/);
    expect(linesOf(result)).toContainEqual({ key: 'b', valueBase64: '/wA=' });
  });
});

describe('the directory of a node that has served updates', () => {
  it('shows promises apart from entries, and the stamps of renewed records', async () => {
    const version = { timestamp: 5, node: 1 } as RecordFields['version'];
    const stamp = { timestamp: 7, node: 2 } as RecordFields['version'];
    const ports = { fileSystem: nodeFileSystem(), clock: systemClock(), timers: systemTimers() };
    const engine = await openEngine({ directory }, ports);
    await engine.allowUpdates();
    engine.promises.keep(Buffer.from('a'), stamp);
    engine.apply(encodeRecord({ key: Buffer.from('a'), value: Buffer.from('one'), version, stamp }));
    await engine.close();

    const dump = async (...words: string[]): Promise<unknown[]> =>
      linesOf(await storage('dump', directory, ...words));
    expect(await dump()).toEqual([{ key: 'a', value: 'one' }]);
    expect(await dump('--all')).toEqual([{ key: 'a', value: 'one', version, stamp }]);
    expect(await dump('--history')).toMatchObject([{ value: 'one' }]);
    expect(await dump('--promises')).toEqual([{ key: 'a', ballot: stamp }]);
    expect(await dump('--promises', '--history')).toMatchObject([{ ballot: stamp, batch: 1 }]);
    expect(jsonOf(await storage('stats', directory, '--json'))).toMatchObject({
      keys: 1,
      promises: 1,
      renewed: 1,
    });
    expect((await storage('verify', directory)).stdout).toContain(
      '1 key and 0 tombstones, with 1 promise\nintact',
    );
  });
});

describe('the dump of a node with an unfinished transaction', () => {
  const versionAt = (timestamp: number) => ({ timestamp, node: 1 }) as RecordFields['version'];
  const id = { ...versionAt(7), salt: 1 };
  const committed = { value: Buffer.from('keys'), version: versionAt(8) };
  const closed = { value: Buffer.alloc(0), tombstone: true, version: versionAt(7), stamp: versionAt(8) };
  const deleted = { value: Buffer.alloc(0), tombstone: true, version: versionAt(9) };

  async function withIntent(status: Omit<RecordFields, 'key'> | undefined): Promise<void> {
    const ports = { fileSystem: nodeFileSystem(), clock: systemClock(), timers: systemTimers() };
    const engine = await openEngine({ directory }, ports);
    await engine.allowTransactions();
    const before = { value: Buffer.from('old'), version: versionAt(5), expiresAtMs: 0 };
    const after = { value: Buffer.from('new'), version: versionAt(7), expiresAtMs: 0 };
    const value = encodeIntent({ id, before, after });
    engine.apply(encodeRecord({ key: Buffer.from('a'), value, version: after.version, hasIntent: true }));
    if (status !== undefined) engine.apply(encodeRecord({ key: statusKeyOf(id), ...status }));
    await engine.close();
  }

  it.each([
    ['missing', undefined, 3, 'old'],
    ['deleted', deleted, 3, 'old'],
    ['committed', committed, 0, 'new'],
    ['closed', closed, 0, 'old'],
  ])('tells by its exit code whether it is whole if the status is %s', async (_, status, code, value) => {
    await withIntent(status);
    const result = await storage('dump', directory);
    expect([result.code, linesOf(result)]).toEqual([code, [{ key: 'a', value }]]);
    expect(result.stderr.includes('half of a transaction')).toBe(code === 3);
  });

  it('fails with --history also for a committed transaction, but not for other keys', async () => {
    await withIntent(committed);
    expect((await storage('dump', directory, '--history')).code).toBe(3);
    expect((await storage('dump', directory, '--history', '--prefix', 'b')).code).toBe(0);
  });
});

describe('kv storage stats', () => {
  it('counts keys, bytes and files', async () => {
    await filled();
    const result = await storage('stats', directory);
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(result.stdout).toMatch(/^value bytes max +5$/m);
    const figures = jsonOf(await storage('stats', directory, '--json'));
    expect(figures).toMatchObject({
      ...{ kind: 'embedded store', keys: 3, expired: 1, recordsInFiles: 6, incarnation: 1 },
      ...{ keyBytes: 7, keyBytesMax: 5, valueBytes: 10, valueBytesMax: 5, suspectPartitions: 0 },
    });
  });
});
