/** The `kv` commands for conditions, counters and locks, against a cluster in this process. */
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type CliIo, run, systemIo } from '@kv/cli';
import type { KvClient } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';

let cluster: TestCluster;
let client: KvClient;
beforeAll(async () => {
  cluster = await testCluster({ nodes: 3, time: 'ticking' });
  client = cluster.client();
});
afterAll(() => cluster.stop());

async function kv(line: string, io: Partial<CliIo> = {}) {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const code = await run(line.split(' '), {
    ...systemIo(new AbortController().signal),
    env: {},
    stdout,
    stderr,
    connect: (_, options) => cluster.client(options),
    runCommand: () => Promise.reject(new Error('the command must not run')),
    ...io,
  });
  return { code, stdout: (await text(stdout.end())).trim(), stderr: (await text(stderr.end())).trim() };
}

const jsonOf = async (line: string) =>
  JSON.parse((await kv(`${line} --json`)).stdout) as Record<string, unknown>;

describe('kv put and kv delete with a condition', () => {
  it('exit with 4 when it does not hold, and say what is in the way', async () => {
    const { stdout: version } = await kv('put name ada --if-absent');
    const stderr = `not applied: the key exists with version ${version}`;
    expect(await kv('put name grace --if-absent')).toEqual({ code: 4, stdout: '', stderr });
    expect(await kv('delete name --if-version 1-1 --previous')).toEqual({
      code: 4,
      stdout: 'current value: ada',
      stderr,
    });
    expect(await jsonOf('put name grace --if-absent')).toMatchObject({
      applied: false,
      current: { value: 'ada' },
    });
    expect(await jsonOf(`delete name --if-version ${version}`)).toMatchObject({
      applied: true,
      previousValue: 'ada',
    });
    expect(await jsonOf(`put name grace --if-version ${version}`)).toEqual({ applied: false, current: null });
  });

  it('take a version in each form that kv get prints, and can keep the expiry', async () => {
    await kv('put lease one --ttl-ms 60000');
    const { version, expiresAtMs } = await jsonOf('get lease');
    const second = await kv(`put lease two --keep-ttl --if-version ${JSON.stringify(version)}`);
    expect((await kv('get lease --with-version')).stdout).toBe(`${second.stdout}\ntwo`);
    expect(await jsonOf('get lease')).toMatchObject({ expiresAtMs });
  });
});

describe('kv increment', () => {
  it('takes negative numbers without dashes before them, and is exact in 64 bits', async () => {
    expect((await kv('increment sum')).stdout).toBe('1');
    expect((await kv('increment sum -5 --ttl-ms 1')).stdout).toBe('-4');
    expect(await jsonOf('increment sum +9223372036854775807')).toEqual({ sum: '9223372036854775803' });
    expect(await kv('increment sum 5')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('overflow'),
    });
  });

  it('goes on counting after an export and an import', async () => {
    await kv('increment visits 41 --ttl-ms 60000');
    await kv('put visits 0 --if-absent');
    const { stdout: exported } = await kv('export --prefix visits');
    await kv('delete visits');
    await kv('import', { stdin: () => Readable.from([Buffer.from(exported)]) });
    expect((await kv('increment visits')).stdout).toBe('42');
    expect(await jsonOf('get visits')).toHaveProperty('expiresAtMs');
  });
});

describe('kv lock', () => {
  it('holds the lock while the command runs, and passes on its words, the token and its exit code', async () => {
    const runCommand: CliIo['runCommand'] = async (words, { env }) => {
      expect(words).toEqual(['backup', '--json', '--', '-5']);
      expect(env).toEqual({ KV_LOCK_TOKEN: String((await client.getEntry('job'))!.version.timestamp) });
      expect(await client.tryLock('job')).toBeUndefined();
      return 42;
    };
    expect(await kv('lock job -- backup --json -- -5', { runCommand })).toEqual({
      code: 42,
      stdout: '',
      stderr: '',
    });
    expect(await client.has('job')).toBe(false);
  });

  it('waits for a held lock, or exits with 4 when told to give up', async () => {
    const lock = await client.lock('held');
    const waiting = kv('lock held -- true', { runCommand: () => Promise.resolve(0) });
    expect(await kv('lock held --no-wait -- true')).toMatchObject({
      code: 4,
      stderr: expect.stringContaining('held'),
    });
    expect(await kv('lock held --wait-ms 20 --json -- true')).toMatchObject({
      code: 4,
      stderr: '{"acquired":false}',
    });
    await lock.release();
    expect((await waiting).code).toBe(0);
  });

  it('lets --permits commands run at a time, and names their labels to one more', async () => {
    const other = await client.lock('pool', { permits: 2, label: 'host1' });
    const runCommand: CliIo['runCommand'] = async (_, { env }) => {
      expect(env['KV_LOCK_PERMIT']).toBe(String(1 - other.permit));
      const { code, stderr } = await kv('lock pool --permits 2 --no-wait --json -- true');
      expect(code).toBe(4);
      expect((JSON.parse(stderr) as { labels: string[] }).labels.sort()).toEqual(['host1', 'host2']);
      return 0;
    };
    expect((await kv('lock pool --permits 2 --label host2 -- true', { runCommand })).code).toBe(0);
    await other.release();
  });

  it('names the label of a command that has ended within --min-hold-ms', async () => {
    await kv('lock cron --min-hold-ms 60000 --label host1 -- true', { runCommand: () => Promise.resolve(0) });
    expect(await kv('lock cron --no-wait -- true')).toMatchObject({
      code: 4,
      stderr: 'not acquired: somebody else holds the lock cron (held by host1)',
    });
  });

  it('stops the command and fails when the lock is lost, whatever the command exits with', async () => {
    const runCommand: CliIo['runCommand'] = async (_, { stop }) => {
      await Promise.all([once(stop, 'abort'), client.put('lost', 'another holder')]);
      return 0;
    };
    const result = await kv('lock lost --ttl-ms 2000 -- true', { runCommand });
    expect(result).toMatchObject({ code: 3, stderr: expect.stringContaining('the lock was lost') });
    expect(await client.get('lost')).toBe('another holder');
  });

  it('releases the lock when the command cannot be run', async () => {
    expect((await kv('lock broken -- true')).code).toBe(3);
    expect(await client.has('broken')).toBe(false);
  });
});

it.each([
  ['put k v --if-version=', 'A version is needed'],
  ['put k v --if-version 17', 'A version is needed'],
  ['put k v --if-version 1-1 --if-absent', 'cannot be used with'],
  ['put k v --keep-ttl', 'needs --if-version'],
  ['delete --prefix k --if-version 1-1', 'cannot be used with'],
  ['increment k 1.5', 'not a whole number'],
  ['lock k backup --json', 'then --'],
  ['lock -- echo hello', 'then --'],
  ['lock k --permits 65 -- true', 'permits'],
])('kv %s is wrong usage', async (line, message) => {
  expect(await kv(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
