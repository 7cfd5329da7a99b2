/** `kv import --prefix` and `--if-absent`, against a cluster in this process. */
import { PassThrough, Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type CliIo, run, systemIo } from '@kv/cli';
import type { KvClient } from '@kv/client';
import { KvError } from '@kv/errors';
import { testCluster, type TestCluster } from '@kv/simulator';

let cluster: TestCluster;
let client: KvClient;
beforeEach(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
  client = cluster.client();
});
afterEach(() => cluster.stop());

const lines = (...records: object[]): string => records.map((each) => `${JSON.stringify(each)}\n`).join('');

async function kv(line: string, input: string | Buffer = '', io: Partial<CliIo> = {}) {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const code = await run(line.split(' '), {
    ...systemIo(new AbortController().signal),
    ...{ env: {}, stdout, stderr },
    stdin: () => Readable.from([Buffer.from(input)]),
    nowMs: () => cluster.clock.nowMs(),
    connect: (_, options) => cluster.client(options),
    ...io,
  });
  return {
    code,
    stdout: (await readText(stdout.end())).trim(),
    stderr: (await readText(stderr.end())).trim(),
  };
}

async function contents(): Promise<Record<string, string>> {
  const values: Record<string, string> = {};
  for await (const { key, value } of client.scan()) values[key] = value;
  return values;
}

describe('kv import --prefix', () => {
  const backup = lines(
    { key: 'a', value: 'old' },
    { key: 'a:', value: 'old' },
    { key: 'a:1', value: 'old' },
    { key: 'a:2', tombstone: true },
    { key: 'a:3', value: 'old', expiresAtMs: 1_000_000_000_000 },
    { key: 'b:a:1', value: 'old' },
    { key: 'b:2', tombstone: true },
  );

  it('writes and deletes only keys with the prefix, and leaves those that the backup lacks', async () => {
    await client.putMany(['a:1', 'a:2', 'a:4', 'b:a:1', 'b:2'].map((key) => [key, 'new']));
    expect(await kv('import --prefix a:', gzipSync(backup))).toEqual({
      code: 0,
      stdout: 'imported 3, failed 0, invalid 0, skipped 1, excluded 3',
      stderr: '',
    });
    expect(await contents()).toEqual({
      'a:': 'old',
      'a:1': 'old',
      'a:4': 'new',
      'b:a:1': 'new',
      'b:2': 'new',
    });
  });

  it('counts the same records in a dry run', async () => {
    expect((await kv('import --prefix a: --dry-run', backup)).stdout).toBe(
      'valid 3, expired 1, invalid 0, excluded 3',
    );
    expect((await kv('import --prefix a: --dry-run --json', backup)).stdout).toBe(
      '{"valid":3,"expired":1,"invalid":0,"excluded":3,"gzip":false}',
    );
  });

  it('selects the same keys as kv export does, also by bytes that are not text', async () => {
    const keys = ['/wA=', '/wAB', '/wE=', '/w==', 'YQ=='];
    const all = lines(...keys.map((keyBase64) => ({ keyBase64, value: 'v' })));
    await kv('import --prefix /wA= --base64', all);
    const { stdout: imported } = await kv('export --no-consistent');
    await kv('import', all);
    expect((await kv('export --no-consistent --prefix /wA= --base64')).stdout).toBe(imported);
    expect(imported.match(/"keyBase64":"[^"]*"/g)?.sort()).toEqual([
      '"keyBase64":"/wA="',
      '"keyBase64":"/wAB"',
    ]);
  });

  it.each(['import', 'import --dry-run'])('warns in kv %s if no key has the prefix', async (command) => {
    expect(await kv(`${command} --prefix c:`, gzipSync(backup))).toEqual({
      code: 0,
      stdout: expect.stringMatching(/ 0, excluded 7$/),
      stderr: 'No key of the input begins with the prefix.',
    });
  });

  it('stores nothing from gzip that has an invalid line under another prefix', async () => {
    expect(await kv('import --prefix a:', gzipSync(backup + lines({ key: 'b:3' })))).toMatchObject({
      code: 3,
    });
    expect(await contents()).toEqual({});
  });

  it.each([
    ['--prefix=', '--prefix must not be empty'],
    ['--prefix a: --base64', '--prefix: "a:" is not base64'],
    ['--base64', '--base64 applies only to --prefix'],
  ])('refuses %s', async (flags, message) => {
    expect(await kv(`import ${flags}`, backup)).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });
});

describe('kv import --if-absent', () => {
  it.each(['one', 'quorum', 'all'])(
    'stores missing, deleted and expired keys at the level %s, although a node is down',
    async (level) => {
      await client.put('expired', 'new', { ttlMs: 1_000 });
      await client.putMany(['deleted', 'present'].map((key) => [key, 'new']));
      await client.delete('deleted');
      await cluster.advanceTime(2_000);
      await cluster.nodes[2]!.stop();
      const before = await client.getEntry('present');
      const backup = lines(
        ...['missing', 'deleted', 'expired', 'present'].map((key) => ({ key, value: 'old' })),
      );
      expect(await kv(`import --if-absent --json --consistency ${level}`, backup)).toEqual({
        code: 0,
        stdout: '{"imported":3,"failed":0,"invalid":0,"skipped":0,"present":1}',
        stderr: '',
      });
      expect(await contents()).toEqual({ missing: 'old', deleted: 'old', expired: 'old', present: 'new' });
      expect(await client.getEntry('present')).toEqual(before);
    },
  );

  it('restores an expiry, and skips deletes, expired records and locks', async () => {
    await client.put('kept', 'new');
    const expiresAtMs = cluster.clock.nowMs() + 600_000;
    const backup = lines(
      { key: 'session', value: 'old', expiresAtMs },
      { key: 'kept', tombstone: true },
      { key: 'expired', value: 'old', expiresAtMs: cluster.clock.nowMs() - 1 },
      { key: 'lock', value: `"lock:${'a'.repeat(32)}"`, expiresAtMs },
    );
    expect((await kv('import --if-absent', backup)).stdout).toBe(
      'imported 1, failed 0, invalid 0, skipped 3, present 0',
    );
    expect(await contents()).toEqual({ session: 'old', kept: 'new' });
    await cluster.advanceTime(601_000);
    expect(await contents()).toEqual({ kept: 'new' });
  });

  it('leaves a held lock to its holder', async () => {
    await client.lock('job', { ttlMs: 600_000 });
    const before = await contents();
    expect((await kv('import --if-absent', lines({ key: 'job', value: 'old' }))).stdout).toMatch(
      /present 1$/,
    );
    expect(await contents()).toEqual(before);
  });

  it('stores the first of several lines with one key', async () => {
    await kv('import --if-absent', lines({ key: 'k', value: 'first' }, { key: 'k', value: 'second' }));
    expect(await contents()).toEqual({ k: 'first' });
  });

  it.each([
    ['was lost', 'imported 1, failed 0, invalid 0, skipped 0, present 0', []],
    ['took effect', 'imported 0, failed 0, invalid 0, skipped 0, present 1', ['old']],
    ['was overwritten', 'imported 0, failed 0, invalid 0, skipped 0, present 1', ['old', 'new']],
  ])('retries with its condition after an unknown outcome of a write that %s', async (_, stdout, values) => {
    const importer = cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
    jest.spyOn(importer, 'put').mockImplementationOnce(async () => {
      for (const value of values) await client.put('k', value);
      throw new KvError('timeout', 'no answer', { outcome: 'unknown' });
    });
    const io = { connect: () => importer, sleep: () => Promise.resolve() };
    expect(await kv('import --if-absent', lines({ key: 'k', value: 'old' }), io)).toEqual({
      code: 0,
      stdout,
      stderr: '',
    });
    expect(await contents()).toEqual({ k: values.at(-1) ?? 'old' });
  });

  it('keeps a value that an application writes just before the record is sent', async () => {
    const importer = cluster.client({ keyEncoding: 'binary', valueEncoding: 'binary' });
    const put = importer.put.bind(importer);
    jest.spyOn(importer, 'put').mockImplementationOnce(async (...given) => {
      await client.put('k', 'new');
      return put(...given);
    });
    await kv('import --if-absent', lines({ key: 'k', value: 'old' }), { connect: () => importer });
    expect(await contents()).toEqual({ k: 'new' });
  });

  it('brings back a key that a later transaction has moved, and so undoes half of that transaction', async () => {
    await client.put('todo:7', 'task');
    const { stdout: backup } = await kv('export');
    await client.commit({
      writes: [
        { type: 'delete', key: 'todo:7' },
        { type: 'put', key: 'done:7', value: 'task' },
      ],
    });
    await kv('import --if-absent', backup);
    expect(await contents()).toEqual({ 'todo:7': 'task', 'done:7': 'task' });
  });

  it('says in a dry run that existing keys count as valid', async () => {
    await client.put('k', 'new');
    expect(await kv('import --if-absent --dry-run', gzipSync(lines({ key: 'k', value: 'old' })))).toEqual({
      code: 0,
      stdout: 'valid 1, expired 0, invalid 0',
      stderr: expect.stringContaining('does not ask the cluster'),
    });
  });
});
