import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { brotliCompressSync, deflateSync, gunzipSync, gzipSync } from 'node:zlib';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { type CliClient, type CliIo, systemIo } from '../src/index.js';
import { FakeStore, momentText, runCli, terminal } from './fake-io.js';

const text = '{"key":"a","value":"}1"}\n{"key":"b","value":"{2}"}\n';
const backup = gzipSync(text);
const mebibyte = 1024 * 1024;

async function storeOf(stdin: string): Promise<FakeStore> {
  const store = new FakeStore();
  await runCli(store, ['import'], { stdin });
  return store;
}

/** Imports the bytes as a file into an empty store. */
async function importFile(bytes: string | Buffer, { name = 'in', flags = [] as string[] } = {}) {
  const store = new FakeStore();
  const files = new Map([[name, Buffer.from(bytes)]]);
  const result = await runCli(store, ['import', name, ...flags], { files });
  return { ...result, store, written: store.puts.map(({ key }) => key) };
}

/** Connects to the store, with some methods replaced. */
function connecting(store: FakeStore, replace: (client: CliClient) => Partial<CliClient>): CliIo['connect'] {
  return (endpoints, options) => {
    const client = store.connect(endpoints, options);
    return { ...client, ...replace(client) };
  };
}

describe('kv export --gzip', () => {
  it.each([text, ''])(
    'writes what gunzip turns into lines without marks, and what import restores',
    async (lines) => {
      const [store, files] = [await storeOf(lines), new Map<string, Buffer>()];
      expect(await runCli(store, ['export', '--gzip', 'f'], { files })).toMatchObject({
        code: 0,
        stderr: `moment ${momentText}\n`,
      });
      const { stdoutBytes } = await runCli(store, ['export', '--gzip']);
      for (const bytes of [files.get('f')!, stdoutBytes]) {
        expect(gunzipSync(bytes).toString()).toBe(lines);
        const restored = await importFile(bytes, { name: 'f.gz' });
        expect(restored).toMatchObject({ code: 0, stderr: '' });
        expect((await runCli(restored.store, ['export', '--gzip'])).stdoutBytes).toEqual(bytes);
      }
    },
  );

  const large = ['a', 'b', 'c'].map((key) =>
    JSON.stringify({ key, value: randomBytes(60_000).toString('hex') }),
  );
  it.each([
    ['before the first record', ''],
    ['after a few records', text],
    ['after much output', large.join('\n')],
  ])('leaves nothing that passes for a backup when it fails %s', async (_, lines) => {
    const store = await storeOf(lines);
    store.scanFailure = new KvError('unavailable', 'down');
    const { code, stdoutBytes, stderr } = await runCli(store, ['export', '--gzip']);
    expect([code, stderr]).toEqual([3, expect.stringMatching(/^kv: unavailable: .*down/)]);
    expect(await importFile(stdoutBytes)).toMatchObject({ code: 3, written: [] });
    const files = new Map<string, Buffer>();
    expect(await runCli(store, ['export', '--gzip', 'f'], { files })).toMatchObject({ code: 3 });
    expect(files.size).toBe(0);
  });

  it('does not give the file its name when the last write to the disk fails', async () => {
    let isNamed = false;
    const createFile: CliIo['createFile'] = () =>
      Promise.resolve({
        stream: new Writable({
          write: (_, __, done) => done(),
          destroy: (_, done) => done(new Error('EIO')),
        }),
        commit: () => Promise.resolve(void (isNamed = true)),
        discard: () => Promise.resolve(),
      });
    const { code, stderr } = await runCli(await storeOf(text), ['export', '--gzip', 'f'], {
      io: { createFile },
    });
    expect([code, stderr, isNamed]).toEqual([3, 'kv: EIO\n', false]);
  });

  it('refuses to write to a terminal', async () => {
    const stdout = terminal();
    const { code } = await runCli(new FakeStore(), ['export', '--gzip'], { io: { stdout: stdout.stream } });
    expect([code, stdout.text()]).toEqual([2, '']);
  });

  it('is suggested when plain text is written to a name that ends in .gz', async () => {
    expect((await runCli(new FakeStore(), ['export', 'f.gz'])).stderr).toContain('Add --gzip');
  });
});

describe('kv import of gzip', () => {
  it('writes nothing of a backup that is cut at any byte', async () => {
    for (let length = 0; length < backup.length; length += 1) {
      const { code, stdout, stderr, written } = await importFile(backup.subarray(0, length), {
        name: 'f.gz',
      });
      expect([length, code, written]).toEqual([length, 3, []]);
      expect(stdout).toMatch(/^imported 0, failed 0/);
      expect(stderr).toMatch(length === 0 ? /the input is empty/ : /cut short.*nothing was imported/);
    }
  });

  it('writes nothing of a backup with a wrong byte anywhere behind its header', async () => {
    for (let at = 10; at < backup.length; at += 1) {
      const damaged = Buffer.from(backup);
      damaged[at]! ^= 1;
      expect({ at, ...(await importFile(damaged)) }).toMatchObject({ at, code: 3, written: [] });
    }
  });

  it('reads backups that were joined, and the later one wins', async () => {
    const { code, store } = await importFile(Buffer.concat([backup, gzipSync('{"key":"a","value":"3"}')]));
    expect([code, String(store.entries.get('a')!.value), store.entries.size]).toEqual([0, '3', 2]);
  });

  it.each([
    ['half of a second backup', backup.subarray(0, 30)],
    ['plain lines', Buffer.from(text)],
    ['a line feed', Buffer.from('\n')],
    ['zeros', Buffer.alloc(100)],
    ['zeros and a second backup', Buffer.concat([Buffer.alloc(1), backup])],
    ['a backup with an invalid line', gzipSync('nonsense\n')],
  ])('writes nothing of a backup that is followed by %s', async (_, more) => {
    expect(await importFile(Buffer.concat([backup, more]))).toMatchObject({ code: 3, written: [] });
    const store = new FakeStore();
    const stdin = (): Readable => Readable.from([backup, more]);
    expect(await runCli(store, ['import', '--dry-run'], { io: { stdin } })).toMatchObject({ code: 3 });
  });

  it('checks standard input first too, however its bytes arrive', async () => {
    for (const [bytes, code, puts] of [[backup.subarray(0, -1), 3, 0] as const, [backup, 0, 2] as const]) {
      const store = new FakeStore();
      const stdin = (): Readable => Readable.from([...bytes].map((byte) => Buffer.of(byte)));
      expect([(await runCli(store, ['import'], { io: { stdin } })).code, store.puts.length]).toEqual([
        code,
        puts,
      ]);
    }
  });
});

describe('kv import of an archive or another compression', () => {
  /** An archive may hold the records uncompressed, after its header. */
  const behind = (header: string): Buffer =>
    Buffer.concat([Buffer.from(header, 'hex'), Buffer.from(`\n${text}`)]);
  const tar = Buffer.from(`${`${'backup.ndjson'.padEnd(257, '\0')}ustar`.padEnd(512, '\0')}${text}`);

  it.each([
    ['tar', tar],
    ['tar', gzipSync(tar)],
    ['zip', behind('504b0304')],
    ['7z', behind('377abcaf271c')],
    ['zstd', behind('28b52ffd')],
    ['xz', behind('fd377a585a00')],
    ['bzip2', behind('425a6839')],
    ['lz4', behind('04224d18')],
    ['zlib', deflateSync(text)],
    ['brotli', brotliCompressSync(text)],
    ['gzip twice', gzipSync(backup)],
  ])('names %s and stores nothing, from a file or from a slow pipe', async (name, bytes) => {
    const refusal = { code: 3, stderr: expect.stringMatching(`^kv: the input is .*${name}.*: unpack it`) };
    expect(await importFile(bytes)).toMatchObject({ ...refusal, written: [] });
    const store = new FakeStore();
    const stdin = (): Readable => Readable.from([...bytes].map((byte) => Buffer.of(byte)));
    expect(await runCli(store, ['import'], { io: { stdin } })).toMatchObject(refusal);
    expect(store.puts).toEqual([]);
  });

  it('does not mistake a record for one', async () => {
    const line = `${'{"key":"k","value":"'.padEnd(257, 'm')}ustar  "}`;
    expect(await importFile(line)).toMatchObject({ code: 0, written: ['k'] });
  });
});

describe('kv import of a plain file', () => {
  it('writes nothing if the file is cut within a record', async () => {
    for (let length = 1; length < text.length; length += 1) {
      const cut = text.slice(0, length);
      const isWholeLine = /[1}]"}\n?$/.test(cut);
      const { code, written } = await importFile(cut);
      expect([cut, code, written.length > 0]).toEqual([cut, isWholeLine ? 0 : 3, isWholeLine]);
    }
  });

  it('writes nothing if an array is cut at any byte', async () => {
    const array = `[${text.trim().replace('\n', ',\n')}]`;
    for (let length = 1; length < array.length; length += 1) {
      expect(await importFile(array.slice(0, length))).toMatchObject({ code: 3, written: [] });
    }
  });

  it('reports each invalid line once and stores the rest, as earlier releases do', async () => {
    expect(await importFile(`{"key":\n${text}{"key":"c"}`)).toMatchObject({
      ...{ code: 3, stdout: 'imported 2, failed 0, invalid 2, skipped 0\n', written: ['a', 'b'] },
      stderr: expect.stringMatching(/^line 1: invalid: .*\nline 4: invalid: .*\n$/),
    });
  });

  it('writes nothing if the user interrupts the check', async () => {
    const [store, interrupt] = [new FakeStore(), new AbortController()];
    const files = new Map([['in', Buffer.from(`nonsense\n${text}`)]]);
    const stderr = terminal();
    stderr.stream.on('data', (chunk) => String(chunk).includes('line 1') && interrupt.abort());
    const io = { stderr: stderr.stream, signal: interrupt.signal };
    expect([(await runCli(store, ['import', 'in'], { files, io })).code, store.puts]).toEqual([3, []]);
    expect(stderr.text()).toContain('kv: interrupted');
  });

  it('succeeds with a warning if the file is empty', async () => {
    expect(await importFile('')).toMatchObject({ code: 0, stderr: 'The input is empty.\n' });
  });

  describe('that changes after its check', () => {
    let directory: string;
    beforeEach(async () => {
      directory = await mkdtemp(join(tmpdir(), 'kv-cli-'));
    });
    afterEach(() => rm(directory, { recursive: true }));

    /**
     * Changes the file between the check and the import. The check ends by reporting an invalid last line,
     * and that report waits for the change.
     */
    async function importChanged(change: (path: string) => Promise<void>) {
      const [store, path] = [new FakeStore(), join(directory, 'in')];
      await writeFile(path, `${text}nonsense`);
      let changed: Promise<void> | undefined;
      let reports = '';
      const stderr = new Writable({
        highWaterMark: 1,
        write(chunk, _, done) {
          reports += String(chunk);
          (changed ??= change(path)).then(() => done(), done);
        },
      });
      const { openFile } = systemIo(new AbortController().signal);
      await runCli(store, ['import', path], { io: { openFile, stderr } });
      return { reports, keys: [...store.entries.keys()].sort() };
    }

    const itOnUnix = process.platform === 'win32' ? it.skip : it;
    itOnUnix(
      'stores what was checked if another file takes the name (needs a rename over an open file)',
      async () => {
        const { keys } = await importChanged(async (path) => {
          await writeFile(`${path}.new`, '{"key":"unchecked","value":""}');
          await rename(`${path}.new`, path);
        });
        expect([keys, await readdir(directory)]).toEqual([['a', 'b'], ['in']]);
      },
    );

    it('says so if the file shrinks', async () => {
      const { reports } = await importChanged((path) => truncate(path, text.indexOf('\n')));
      expect(reports).toContain('the file changed during the import');
    });
  });
});

describe('kv import --dry-run', () => {
  const flags = ['--dry-run'];

  it('counts the records of a backup without a cluster', async () => {
    const bytes = gzipSync(`${text}{"key":"old","value":"","expiresAtMs":1700000000000}`);
    const { store, ...result } = await importFile(bytes, { flags });
    expect(result).toMatchObject({ code: 0, stdout: 'valid 2, expired 1, invalid 0\n', stderr: '' });
    expect(store.connected).toEqual([]);
    expect((await importFile(bytes, { flags: [...flags, '--json'] })).stdout).toBe(
      '{"valid":2,"expired":1,"invalid":0,"gzip":true}\n',
    );
  });

  it('says that plain text without marks proves no end', async () => {
    const { code, stderr } = await importFile(text, { flags });
    expect([code, stderr]).toEqual([0, expect.stringContaining('whether lines are missing')]);
  });

  it.each([
    ['empty input', '', 'the input is empty'],
    ['a cut backup', backup.subarray(0, -1), 'cut short'],
    ['a huge base64 value', JSON.stringify({ key: 'k', valueBase64: 'A'.repeat(12e6) }), 'has 9000000 bytes'],
    ['a line of blanks that is too long to hold', gzipSync(Buffer.alloc(64 * mebibyte, ' ')), 'longer than'],
    ['an empty key', '{"key":"","value":""}', 'line 1: invalid: the key is empty'],
    ['a long key', JSON.stringify({ key: 'k'.repeat(1_025), value: '' }), 'the key has 1025 bytes'],
    [
      'a large value',
      JSON.stringify({ key: 'k', value: 'v'.repeat(8 * mebibyte + 1) }),
      'value has 8388609 bytes',
    ],
  ])('fails for %s', async (_, bytes, message) => {
    const { code, stderr } = await importFile(bytes, { flags });
    expect([code, stderr]).toEqual([3, expect.stringContaining(message)]);
  });
});

describe('the writes that an import has in flight', () => {
  /** Measures the most writes in flight at once. The client needs to drain while it has `windowSize` of them. */
  async function mostInFlight({
    count,
    valueBytes = 1,
    windowSize = Infinity,
  }: {
    count: number;
    valueBytes?: number;
    windowSize?: number;
  }) {
    const store = new FakeStore();
    const waiting: (() => void)[] = [];
    let most = 0;
    const put = (): Promise<void> =>
      new Promise((resolve) => {
        most = Math.max(most, waiting.push(resolve));
        if (waiting.length > 1) return;
        // The input is in memory, so by the next turn the import has begun all that it may.
        setImmediate(() => {
          for (const answer of waiting.splice(0)) answer();
        });
      });
    const value = 'v'.repeat(valueBytes);
    const stdin = Array.from({ length: count }, (_, i) => JSON.stringify({ key: `k${i}`, value })).join('\n');
    const drained = async () => {
      if (waiting.length >= windowSize) await new Promise(setImmediate);
    };
    const connect = connecting(store, () => ({ put: put as never, needsDrain: true, drained }));
    expect((await runCli(store, ['import'], { stdin, io: { connect } })).stdout).toContain(
      `imported ${count},`,
    );
    return most;
  }

  it('grow to 1,024 on a quick cluster', async () => {
    expect(await mostInFlight({ count: 4_000 })).toBe(1_024);
  });

  it('stay few while the client needs to drain', async () => {
    expect(await mostInFlight({ count: 1_000, windowSize: 50 })).toBeLessThanOrEqual(64);
  });

  it('hold about 8 MiB', async () => {
    expect(await mostInFlight({ count: 12, valueBytes: mebibyte })).toBe(8);
  });

  it('end at once when the user interrupts', async () => {
    const [store, interrupt] = [new FakeStore(), new AbortController()];
    const rejections: ((error: Error) => void)[] = [];
    const connect = connecting(store, () => ({
      put: () =>
        new Promise<never>((_, reject) => {
          if (rejections.push(reject) === 2) interrupt.abort();
        }),
      close() {
        for (const reject of rejections) reject(new KvError('closed', 'closed'));
        return Promise.resolve();
      },
    }));
    expect(
      await runCli(store, ['import'], { stdin: text, io: { connect, signal: interrupt.signal } }),
    ).toMatchObject({
      code: 3,
      stderr: 'kv: interrupted\n',
    });
  });
});
