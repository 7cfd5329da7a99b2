import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, expect, it } from '@jest/globals';
import { parseUsers, userOfToken } from '@kv/access';

import { systemIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

const directory = mkdtempSync(join(tmpdir(), 'kv-security-'));
afterAll(() => rmSync(directory, { recursive: true }));
const { openFile, createFile } = systemIo(new AbortController().signal);
const kv = (...argv: string[]) => runCli(new FakeStore(), argv, { io: { openFile, createFile } });

it('kv certs create keeps keys private, overwrites nothing, and renews under the same authority', async () => {
  const certs = join(directory, 'new', 'certs');
  const read = (name: string) => new X509Certificate(readFileSync(join(certs, name)));
  expect(await kv('certs', 'create', certs, '--hosts', 'h:1')).toMatchObject({ code: 2 });
  expect(await kv('certs', 'create', certs, '--hosts', '*.kv.example, [2001:db8::1]')).toMatchObject({
    code: 0,
  });
  const [authority, first] = [read('ca.crt'), read('node.crt')];
  for (const name of ['ca.key', 'node.key', 'client.key', 'cluster.secret'])
    expect(statSync(join(certs, name)).mode & 0o077).toBe(0);
  expect(await kv('certs', 'create', certs)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--renew'),
  });
  await kv('certs', 'create', certs, '--renew');
  const renewed = read('node.crt');
  expect(renewed.serialNumber).not.toBe(first.serialNumber);
  expect([
    renewed.verify(authority.publicKey),
    renewed.checkHost('a.kv.example'),
    renewed.checkIP('2001:db8::1'),
  ]).toEqual([true, '*.kv.example', '2001:db8::1']);
});

it('kv users adds, replaces, lists and removes, in a file that Windows saved', async () => {
  const path = join(directory, 'users.yaml');
  writeFileSync(path, '\ufeff# ours\r\n', 'utf16le');
  const userOf = ({ stdout }: { stdout: string }) =>
    userOfToken(parseUsers({ name: '', text: readFileSync(path, 'utf8') }), stdout.trim());
  const first = await kv('users', 'add', path, '007', '--read', 'a:', '--read', '1');
  expect(await kv('users', 'add', path, '007')).toMatchObject({ code: 2, stdout: '' });
  expect(await kv('users', 'add', path, 'no name')).toMatchObject({ code: 2, stdout: '' });
  expect(userOf(first)).toMatchObject({ name: '007', read: ['a:', '1'] });
  const second = await kv('users', 'add', path, '007', '--admin', '', '--replace');
  expect([userOf(first), userOf(second)?.name]).toEqual([undefined, '007']);
  expect((await kv('users', 'list', path)).stdout).toMatch(/^007 +- +- +""$/m);
  expect([
    (await kv('users', 'remove', path, '007')).code,
    (await kv('users', 'remove', path, '007')).code,
  ]).toEqual([0, 1]);
  expect(readFileSync(path, 'utf8')).toContain('# ours');
});
