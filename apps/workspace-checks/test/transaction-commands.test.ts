/** `kv commit`, and what the other commands show of a transaction, against a cluster in this process. */
import { PassThrough, Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { run, systemIo } from '@kv/cli';
import type { KvClient } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';
import { ticking } from '@kv/testing';

let cluster: TestCluster;
let client: KvClient;
beforeAll(async () => {
  // With one copy of each key, cutting one node off stops a commit halfway.
  cluster = await testCluster({ nodes: 2, replicationFactor: 1, time: 'ticking' });
  client = cluster.client({ timeoutMs: 20_000 });
});
afterAll(() => cluster.stop());

/** The input is both standard input and the file `commit.json`. */
async function kv(line: string, input: string | Buffer = '') {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const io = systemIo(new AbortController().signal);
  const bytes = Buffer.from(input);
  const stream = Readable.from([bytes]);
  const code = await run(line.split(' '), {
    ...io,
    env: {},
    stdout,
    stderr,
    stdin: () => (line.includes('.json') ? Readable.from([]) : stream),
    openFile: (path) =>
      path === 'commit.json' ? Promise.resolve({ stream, bytes: bytes.length }) : io.openFile(path),
    connect: (_, options) => cluster.client(options),
  });
  return {
    code,
    stdout: (await readText(stdout.end())).trim(),
    stderr: (await readText(stderr.end())).trim(),
  };
}

const put = (key: string, value = 'new') => ({ type: 'put', key, value }) as const;

describe('kv commit', () => {
  it('applies the JSON on standard input and prints the versions, or exits with 4 and names the failed keys', async () => {
    const { stdout: ifVersion } = await kv('put todo tea --if-absent');
    const input = JSON.stringify({
      checks: [{ key: 'todo', ifVersion }],
      writes: [
        { ...put('done', 'tea'), ttlMs: 60_000 },
        { type: 'delete', key: 'todo' },
      ],
    });
    const { code, stdout } = await kv('commit', input);
    const { version, expiresAtMs } = (await client.getEntry('done'))!;
    expect(code).toBe(0);
    expect(stdout.split('\n')).toEqual([
      `${version.timestamp}-${version.node}`,
      expect.stringMatching(/^\d+-\d+$/),
    ]);
    expect(expiresAtMs).toBeDefined();
    expect(await client.getMany(['todo', 'done'])).toEqual([undefined, 'tea']);

    const stderr = 'not applied: the check failed for todo';
    expect(await kv('commit -', input)).toEqual({ code: 4, stdout: '', stderr });
    expect(await kv('commit --json', input)).toMatchObject({
      code: 4,
      stdout: '{"applied":false,"failed":[{"key":"todo"}]}',
    });
  });

  it('prints the sums of increments with --json', async () => {
    const writes = [{ type: 'increment', key: 'sold', by: 5 }];
    const { stdout } = await kv('commit --json', JSON.stringify({ writes }));
    expect(JSON.parse(stdout)).toMatchObject({ applied: true, sums: ['5'] });
  });

  it('takes an amount as text, as it prints sums, and keeps all 64 bits', async () => {
    const writes = [
      { type: 'increment', key: 'small', by: '5' },
      { type: 'increment', key: 'large', by: '-9007199254740993' },
    ];
    const { stdout } = await kv('commit --json', JSON.stringify({ writes }));
    expect(JSON.parse(stdout)).toMatchObject({ applied: true, sums: ['5', '-9007199254740993'] });
  });

  it('takes bytes in base64, and the versions that it prints with --json', async () => {
    const writes = [{ type: 'put', keyBase64: '/w==', valueBase64: 'AP8=' }];
    const { stdout } = await kv('commit --json', JSON.stringify({ writes }));
    const { versions } = JSON.parse(stdout) as { versions: unknown[] };
    expect((await kv('get /w== --base64')).stdout).toBe('AP8=');
    const removal = {
      checks: [{ keyBase64: '/w==', ifVersion: versions[0] }],
      writes: [{ type: 'delete', keyBase64: '/w==' }],
    };
    expect((await kv('commit', JSON.stringify(removal))).code).toBe(0);
    expect((await kv('get /w== --base64')).code).toBe(1);
  });

  it.each([
    ['UTF-8 without a final newline', (text: string) => Buffer.from(text)],
    [
      'UTF-8 with a byte order mark and CRLF',
      (text: string) => Buffer.from(`\ufeff${text}\n`.replaceAll('\n', '\r\n')),
    ],
    ['UTF-16', (text: string) => Buffer.from(`\ufeff${text}\r\n`, 'utf16le')],
  ])('reads a file in %s', async (name, save) => {
    const file = save(JSON.stringify({ writes: [put(name, 'grüße')] }, undefined, 2));
    expect(await kv('commit commit.json', file)).toMatchObject({ code: 0 });
    expect(await client.get(name)).toBe('grüße');
  });

  it('names a file that is missing', async () => {
    const { code, stderr } = await kv('commit missing.json');
    expect(code).not.toBe(0);
    expect(stderr).toContain('missing.json');
  });

  const writing = (...writes: unknown[]) => JSON.stringify({ writes: [put('bad'), ...writes] });
  it.each([
    ['is not JSON', ''],
    ['is not JSON', writing().slice(0, -1)],
    ['a JSON object is needed', '[]'],
    ['writes: a list is needed', '{"writes":{}}'],
    ['did you mean writes', '{"write":[]}'],
    ['checks[0]: A version is needed', '{"checks":[{"key":"bad","ifVersion":"17"}]}'],
    ['checks[0]: a check needs ifVersion or ifAbsent', '{"checks":[{"key":"bad"}]}'],
    ['writes[1]: a JSON object is needed', writing(null)],
    ['writes[1]: ', writing({ type: 'put', key: 'other', value: 5 })],
    ["'put', 'delete' or 'increment'", writing({ key: 'other', value: 'new' })],
    ["'increment', not 'incr'", writing({ type: 'incr', key: 'other', by: 5 })],
    ["'increment', not 'set'", writing({ type: 'set', key: 'other', valueBase64: 'AP8=' })],
    ['writes[1]: by: a decimal integer', writing({ type: 'increment', key: 'other', by: '' })],
    ['of 64 bits is needed, not "1.5"', writing({ type: 'increment', key: 'other', by: '1.5' })],
    ['writes[1]: ttlMs', writing({ ...put('other'), ttlMs: '5' })],
    ['writes[1]: ttlMs: a delete', writing({ type: 'delete', key: 'other', ttlMs: 5 })],
    ['writes[1]: ifVersion', writing({ type: 'delete', key: 'other', ifVersion: '1-1' })],
    ['writes[1]: a commit has at most one write of each key', writing(put('bad'))],
    ['at most 1024 keys', writing(...Array.from({ length: 1_024 }, (_, index) => put(`bad${index}`)))],
  ])('exits with 2 for bad input, and says "%s"', async (message, input) => {
    expect(await kv('commit', input)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
    expect(await client.has('bad')).toBe(false);
  });
});

describe('after a coordinator has died between its prepares', () => {
  /** A strong read removes the intent that it meets, so each reader has two of its own: one on an old key, and one on a new key. */
  const readers = ['get', 'scan', 'keys', 'export', 'mirror'];
  const keys = new Map<string, { readonly old: string; readonly added: string }>();
  let keysOnNode: number;

  async function keyOwnedBy(id: string, prefix: string): Promise<string> {
    for (let index = 0; ; index += 1)
      if ((await client.explain(`${prefix}${index}`)).replicas[0]!.member === id) return `${prefix}${index}`;
  }

  /** Kills the coordinator after it has prepared its own keys, and before it gives up on the other node. */
  async function abandonCommit(ownKeys: string[]): Promise<void> {
    const writes = [...ownKeys, await keyOwnedBy('b', 'other')].map((key) => put(key, 'never committed'));
    const [coordinator, writer] = [cluster.nodes[0]!, cluster.client()];
    // A client fetches the ring during its second operation. Without the ring it might send the commit to the other node.
    for (const { key } of writes) await writer.get(key);
    cluster.cutOff('b');
    const commit = writer.commit({ writes }).catch(() => undefined);
    await ticking.sleep(50);
    coordinator.kill();
    await Promise.all([writer.close(), commit]);
    await coordinator.start();
    cluster.heal('b');
    await coordinator.serving();
    const explanations = await Promise.all(ownKeys.map((key) => client.explain(key)));
    expect(explanations.map(({ replicas }) => replicas[0]!.state)).toEqual(ownKeys.map(() => 'intent'));
  }

  beforeAll(async () => {
    for (const reader of readers) {
      const old = await keyOwnedBy('a', `${reader}/old`);
      keys.set(reader, { old, added: await keyOwnedBy('a', `${reader}/added`) });
      await client.put(old, 'old');
    }
    keysOnNode = (await client.status(cluster.endpoints[0]!)).keys;
    const ownKeys = [...keys.values()].flatMap(({ old, added }) => [old, added]);
    await abandonCommit(ownKeys);
  });

  it('kv explain shows the intent until a read has ended its transaction', async () => {
    const { old, added } = keys.get('get')!;
    expect((await kv(`explain ${old}`)).stdout).toMatch(
      /^a +intent +yes .*A transaction has prepared this write/ms,
    );
    expect(await client.getMany([old, added], { consistency: 'one' })).toEqual(['old', undefined]);
    expect(await client.getMany([old, added])).toEqual(['old', undefined]);
    expect((await kv(`explain ${old}`)).stdout).toMatch(/^a +value +yes /m);
  });

  it('no scan, list of keys, count, export or mirror shows an intent', async () => {
    const oldOf = (reader: string) => keys.get(reader)!.old;
    expect((await client.status(cluster.endpoints[0]!)).keys).toBe(keysOnNode);
    for (const consistency of ['one', 'quorum'] as const) {
      const [entries, listed] = [[] as string[][], [] as string[]];
      for await (const { key, value } of client.scan({ prefix: 'scan/', consistency }))
        entries.push([key, value]);
      for await (const key of client.keys({ prefix: 'keys/', consistency })) listed.push(key);
      expect(entries).toEqual([[oldOf('scan'), 'old']]);
      expect(listed).toEqual([oldOf('keys')]);
    }
    const { stdout: exported } = await kv('export --prefix export/');
    expect(exported).toContain(`{"key":"${oldOf('export')}","value":"old"`);
    expect(exported).not.toContain('export/added');
    const mirror = await client.mirror({ prefix: 'mirror/' });
    expect([...mirror]).toEqual([[oldOf('mirror'), 'old']]);
    mirror.close();
  });
});
