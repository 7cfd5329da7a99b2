import { gzipSync } from 'node:zlib';

import { beforeAll, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { FakeStore, runCli } from './fake-io.js';

async function exportOf(keys: string): Promise<string> {
  const store = new FakeStore();
  for (const key of keys) await runCli(store, ['put', key, 'v']);
  return (await runCli(store, ['export'])).stdout;
}

/** Imports the bytes into an empty store, from a file or, if the first word is `-`, from a pipe. */
async function importOf(bytes: string | Buffer, ...words: string[]) {
  const store = new FakeStore();
  const files = new Map([['f', Buffer.from(bytes)]]);
  const result = await runCli(store, ['import', ...words], { files, stdin: bytes });
  return { ...result, keys: [...store.entries.keys()].sort().join('') };
}

const namesFlag = expect.stringContaining('--allow-incomplete');
let whole: string;
const linesAt = (...indexes: number[]) => indexes.map((index) => `${whole.split('\n')[index]}\n`).join('');
beforeAll(async () => {
  whole = await exportOf('abc');
});

it('a plain export marks its first and its last record', async () => {
  expect(whole).toBe(
    '{"key":"a","value":"v","exportStart":true}\n{"key":"b","value":"v"}\n{"key":"c","value":"v","exportEnd":3}\n',
  );
  expect(await exportOf('a')).toBe('{"key":"a","value":"v","exportStart":true,"exportEnd":1}\n');
  expect(await exportOf('')).toBe('');
});

describe('a complete plain export', () => {
  it.each([
    ['as it is', () => whole],
    ['in another order', () => linesAt(2, 1, 0)],
    ['with CRLF and a byte order mark', () => `\ufeff${whole.replaceAll('\n', '\r\n')}`],
    ['as an array', () => `[${whole.trim().replaceAll('\n', ',\n')}]`],
    ['joined from several exports', async () => (await exportOf('ab')) + (await exportOf('c'))],
  ])('passes the check and the import without a remark %s', async (_, text) => {
    expect(await importOf(await text(), 'f', '--dry-run')).toMatchObject({ code: 0, stderr: '' });
    expect(await importOf(await text(), 'f')).toMatchObject({ code: 0, stderr: '', keys: 'abc' });
  });

  it('may be given further lines', async () => {
    expect(await importOf(`${whole}{"key":"d","value":""}`, 'f')).toMatchObject({ code: 0, keys: 'abcd' });
  });

  it('may be imported in part with --prefix', async () => {
    expect(await importOf(whole, 'f', '--prefix', 'b')).toMatchObject({ code: 0, keys: 'b' });
  });

  it('has its other records stored if a line is invalid', async () => {
    expect(await importOf(`${linesAt(0)}nonsense\n${linesAt(2)}`, 'f')).toMatchObject({
      code: 3,
      keys: 'ac',
    });
  });
});

describe('an export that a tool has saved again', () => {
  const saved = (...records: object[]) => records.map((record) => `${JSON.stringify(record)}\n`).join('');

  it.each([
    ['numbers and null', 1, 2, null],
    ['zeros for absent fields', 1, 2, 0],
    ['false for absent fields', true, 2, false],
    ['text', 'TRUE', '2.0', ''],
  ])('is complete if its marks are %s', async (_, exportStart, exportEnd, absent) => {
    const first = { key: 'a', value: 'v', exportStart, exportEnd: absent };
    const last = { key: 'b', value: 'v', exportStart: absent, exportEnd };
    expect(await importOf(saved(first, last), 'f', '--dry-run')).toMatchObject({ code: 0, stderr: '' });
    for (const half of [first, last])
      expect(await importOf(saved(half), 'f')).toMatchObject({ code: 3, stderr: namesFlag });
  });

  it('may have null for the fields of other records, and 1 for a tombstone', async () => {
    const absent = { key: null, keyBase64: null, value: null, valueBase64: null, tombstone: null };
    const text = saved(
      { ...absent, key: 'a', valueBase64: '/w==' },
      { ...absent, keyBase64: 'Yg==', value: 'v' },
      { ...absent, key: 'c', value: 'v' },
      { ...absent, key: 'c', tombstone: 1 },
    );
    expect(await importOf(text, 'f')).toMatchObject({ code: 0, keys: 'ab', stderr: '' });
  });

  it('deletes no key whose line has a value beside a tombstone of 1', async () => {
    const text = saved(
      { key: 'a', value: '', tombstone: 1 },
      { key: 'b', valueBase64: '/w==', tombstone: 'true' },
    );
    expect(await importOf(text, 'f')).toMatchObject({ code: 0, keys: 'ab' });
  });

  it.each([
    [
      'its last line was copied',
      () => linesAt(0, 1, 2, 2),
      /but 2 with exportEnd.*copied with its exportEnd/,
    ],
    ['its first line was copied', () => linesAt(0, 0, 1, 2), /2 records with.*copied with its exportStart/],
    ['a mark was dropped', () => whole.replace(',"exportStart":true', ''), /has lost exportStart/],
    ['its first line is invalid', () => whole.replace('"v"', '1'), /that record is an invalid line/],
  ])('is refused with the true cause if %s', async (_, text, cause) => {
    expect(await importOf(text(), 'f')).toMatchObject({
      code: 3,
      keys: '',
      stderr: expect.stringMatching(cause),
    });
  });
});

it('a plain export that is cut at any byte is refused before the first write', async () => {
  for (let length = 1; length < whole.length - 1; length += 1)
    expect(await importOf(whole.slice(0, length), 'f')).toMatchObject({
      code: 3,
      keys: '',
      stderr: namesFlag,
    });
});

describe.each([
  ['without its last line', () => linesAt(0, 1), 'ab'],
  ['without its first line', () => linesAt(1, 2), 'bc'],
  ['without a line in the middle', () => linesAt(0, 2), 'ac'],
  ['that is cut within a line', () => whole.slice(0, -9), 'ab'],
  ['that is cut, and followed by a complete one', async () => linesAt(0) + (await exportOf('de')), 'ade'],
  ['that was cut before it went through gzip', () => gzipSync(linesAt(0, 1)), 'ab'],
  ['whose gzip data is cut', () => gzipSync(whole, { level: 0 }).subarray(0, -20), 'ab'],
])('an export %s', (_, bytes, keys) => {
  it('fails the check and the import, which name the flag', async () => {
    const refused = { code: 3, keys: '', stderr: namesFlag };
    expect(await importOf(await bytes(), 'f', '--dry-run')).toMatchObject(refused);
    expect(await importOf(await bytes(), 'f')).toMatchObject(refused);
  });

  it.each(['f', '-'])('is imported from %s with --allow-incomplete and a warning', async (path) => {
    const stderr = expect.stringMatching(/^warning: [^\n]*\n$/);
    expect(await importOf(await bytes(), path, '--allow-incomplete')).toMatchObject({
      code: 0,
      keys,
      stderr,
    });
  });
});

describe('an import from a pipe', () => {
  it('fails at the end of a cut export, and says that records were stored', async () => {
    const stderr = expect.stringContaining('the records that came were imported');
    expect(await importOf(linesAt(0, 1), '-')).toMatchObject({ code: 3, keys: 'ab', stderr });
  });

  it('fails if the export has failed before its first record', async () => {
    const store = new FakeStore();
    store.scanFailure = new KvError('unavailable', 'down');
    const { stdout } = await runCli(store, ['export']);
    expect(await importOf(stdout, '-')).toMatchObject({ code: 3, keys: '' });
  });
});
