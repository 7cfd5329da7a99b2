import { X509Certificate } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  copyFileSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';

import { afterAll, afterEach, describe, expect, it, jest } from '@jest/globals';
import { parseUsers, userOfToken, usersFileBytesMax } from '@kv/access';

import { systemIo } from '../src/index.js';
import { FakeStore, runCli } from './fake-io.js';

const isUnix = process.platform !== 'win32';
const itOnUnix = isUnix ? it : it.skip;

const directory = mkdtempSync(join(tmpdir(), 'kv-security-'));
afterAll(() => rmSync(directory, { recursive: true }));
afterEach(() => void jest.restoreAllMocks());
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
  for (const name of ['ca.key', 'node.key', 'client.key', 'gateway.key', 'cluster.secret'])
    if (isUnix) expect(statSync(join(certs, name)).mode & 0o077).toBe(0);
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

it('kv certs create writes every form of an address as it is meant, and refuses a mistyped one', async () => {
  const certs = join(directory, 'addresses');
  for (const host of ['10.1.2.300', '10.1.2', '010.1.2.3', '*.1.2.3'])
    expect([host, (await kv('certs', 'create', certs, '--hosts', host)).code]).toEqual([host, 2]);
  const hosts = ['64:ff9b::10.1.2.3', '::ffff:1.2.3.4', '1:2:3:4:5:6:7.8.9.10', '::', '1::', 'A:0:0:B::C'];
  for (const flags of [['--hosts', `${hosts.join()},fe80::1%eth0.5`], ['--renew']]) {
    expect(await kv('certs', 'create', certs, ...flags)).toMatchObject({ code: 0 });
    const certificate = new X509Certificate(readFileSync(join(certs, 'node.crt')));
    expect([...hosts, 'fe80::1'].filter((host) => certificate.checkIP(host) === undefined)).toEqual([]);
  }
});

it('kv users adds, replaces, lists and removes users in a file that Windows saved as UTF-16', async () => {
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

const newDirectory = (): string => mkdtempSync(join(directory, 'case-'));
const namesIn = (path: string) => [...parseUsers({ name: path, text: readFileSync(path, 'utf8') }).keys()];

describe('kv users', () => {
  itOnUnix(
    'loses no change when commands run at once, under any name of the file (needs symbolic links)',
    async () => {
      const home = newDirectory();
      const [path, link] = [join(home, 'users.yaml'), join(home, 'link')];
      symlinkSync(path, link);
      await kv('users', 'add', link, 'gone');
      const names = ['a', 'b', 'c', 'd', 'e', 'f'];
      const results = await Promise.all([
        kv('users', 'remove', path, 'gone'),
        ...names.map((name, index) => kv('users', 'add', index % 2 === 0 ? path : link, name)),
      ]);
      expect(results.filter(({ code }) => code !== 0)).toEqual([]);
      expect(namesIn(path).sort()).toEqual(names);
      expect(readdirSync(home).sort()).toEqual(['link', 'users.yaml']);
    },
  );

  itOnUnix(
    'follows a relative link in a directory that is a link itself (needs symbolic links)',
    async () => {
      const home = newDirectory();
      mkdirSync(join(home, 'deep/real'), { recursive: true });
      symlinkSync('deep/real', join(home, 'short'));
      symlinkSync('../users.yaml', join(home, 'deep/real/link'));
      await kv('users', 'add', join(home, 'short/link'), 'a');
      expect(namesIn(join(home, 'deep/users.yaml'))).toEqual(['a']);
    },
  );

  it('refuses a file with another hard link, where a removed user would stay', async () => {
    const path = join(newDirectory(), 'users.yaml');
    await kv('users', 'add', path, 'a');
    linkSync(path, `${path}.2`);
    expect(await kv('users', 'remove', path, 'a')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('hard links'),
    });
  });

  /** Makes a file with the users a, b and c, which a comment with two-byte characters fills to this size. */
  async function fileOfSize(bytes: number): Promise<string> {
    const path = join(newDirectory(), 'users.yaml');
    for (const name of ['a', 'b', 'c']) await kv('users', 'add', path, name);
    const head = `# ${'é'.repeat(1_000)}`;
    const users = `\n${readFileSync(path, 'utf8')}`;
    writeFileSync(path, head + 'x'.repeat(bytes - Buffer.byteLength(head + users)) + users);
    return path;
  }

  it.each(['d', 'a --replace --read x'])(
    'refuses "add %s" if the file would pass its limit',
    async (words) => {
      const path = await fileOfSize(usersFileBytesMax);
      const before = readFileSync(path);
      expect(await kv('users', 'add', path, ...words.split(' '))).toMatchObject({
        code: 2,
        stdout: '',
        stderr: expect.stringContaining('nodes refuse a users file of more than 1048576 bytes'),
      });
      expect(readFileSync(path).equals(before)).toBe(true);
    },
  );

  it('replaces a token in a file that is exactly at its limit', async () => {
    const path = await fileOfSize(usersFileBytesMax);
    expect(await kv('users', 'add', path, 'a', '--replace')).toMatchObject({ code: 0 });
    expect(statSync(path).size).toBe(usersFileBytesMax);
  });

  it('removes users from a file that is too large, and warns until it is small enough', async () => {
    const path = await fileOfSize(usersFileBytesMax + 150);
    expect(await kv('users', 'remove', path, 'a')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('a keeps its access'),
    });
    expect(await kv('users', 'remove', path, 'b')).toMatchObject({ code: 0, stderr: '' });
    expect(namesIn(path)).toEqual(['c']);
  });

  it("keeps the file's mode and owner", async () => {
    const path = join(newDirectory(), 'users.yaml');
    await kv('users', 'add', path, 'a');
    chmodSync(path, 0o640);
    if (process.getuid?.() === 0) chownSync(path, 1234, 2345);
    const { mode, uid, gid } = statSync(path);
    await kv('users', 'add', path, 'b');
    expect(statSync(path)).toMatchObject({ mode, uid, gid });
  });

  itOnUnix(
    'changes a file of a foreign group only if new files inherit that group (needs Unix groups)',
    async () => {
      const home = newDirectory();
      const path = join(home, 'users.yaml');
      await kv('users', 'add', path, 'a');
      if (process.getuid?.() === 0) chownSync(path, 1234, statSync(home).gid);
      const user = process as Required<typeof process>;
      jest.spyOn(user, 'geteuid').mockReturnValue(statSync(path).uid);
      jest.spyOn(user, 'getgroups').mockReturnValue([]);
      if (process.platform === 'linux') {
        expect((await kv('users', 'add', path, 'b')).stderr).toContain('would lose its owner');
        chmodSync(home, 0o2700);
      }
      await kv('users', 'add', path, 'b');
      expect(namesIn(path)).toEqual(['a', 'b']);
    },
  );

  it('fails if the token cannot be printed', async () => {
    const closed = Object.assign(new Error('write EPIPE'), { code: 'EPIPE' });
    const stdout = new Writable({ write: (_chunk, _encoding, done) => done(closed) });
    const argv = ['users', 'add', join(newDirectory(), 'users.yaml'), 'a'];
    expect(await runCli(new FakeStore(), argv, { io: { openFile, createFile, stdout } })).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('--replace'),
    });
  });

  it('stores no token, and prints prefixes as text', async () => {
    const path = join(newDirectory(), 'users.yaml');
    const { stdout } = await kv('users', 'add', path, 'a', '--read', '\x9b2J');
    const secret = stdout.trim().slice('a.'.length);
    expect(Buffer.from(secret, 'base64url')).toHaveLength(32);
    expect(readFileSync(path, 'utf8')).not.toContain(secret);
    expect((await kv('users', 'list', path)).stdout).toContain('"\\x9b2J"');
  });
});

describe('kv certs create', () => {
  async function created() {
    const home = newDirectory();
    await kv('certs', 'create', home);
    return (name = ''): string => join(home, name);
  }
  const certificateAt = (path: string) => new X509Certificate(readFileSync(path));
  const contentOf = (home: string) => readdirSync(home).map((name) => readFileSync(join(home, name), 'utf8'));

  it('gives each certificate only the rights and the names of its use, also when it renews', async () => {
    const home = newDirectory();
    for (const flags of [['--hosts', 'nodes.example', '--gateway-hosts', 'redis.example'], ['--renew']]) {
      await kv('certs', 'create', home, ...flags);
      const rightsOf = (use: string) => {
        const { subject, keyUsage, subjectAltName = '' } = certificateAt(join(home, `${use}.crt`));
        const usages = keyUsage.map((usage) => (usage.endsWith('.1') ? 'server' : 'client'));
        return [
          subject.includes('OU=kv-member'),
          usages.join(),
          subjectAltName.match(/\w+\.example/g)?.join(),
        ];
      };
      expect(['node', 'gateway', 'client'].map(rightsOf)).toEqual([
        [true, 'server,client', 'nodes.example'],
        [false, 'server', 'redis.example'],
        [false, 'client', undefined],
      ]);
    }
  });

  it("renews a gateway's certificate only if it made it, or is given its hosts", async () => {
    const at = await created();
    const isRenewedBy = async (...flags: string[]) => {
      const before = readFileSync(at('gateway.crt'), 'utf8');
      expect(await kv('certs', 'create', at(), '--renew', ...flags)).toMatchObject({ code: 0 });
      return readFileSync(at('gateway.crt'), 'utf8') !== before;
    };
    expect(await isRenewedBy()).toBe(true);
    copyFileSync(at('node.crt'), at('gateway.crt'));
    expect(await isRenewedBy()).toBe(false);
    expect(await isRenewedBy('--gateway-hosts', 'redis.example')).toBe(true);
    for (const name of ['gateway.crt', 'gateway.key']) rmSync(at(name));
    expect(await kv('certs', 'create', at(), '--renew')).toMatchObject({ code: 0 });
    expect(readdirSync(at())).not.toContain('gateway.crt');
  });

  it.each(['--hosts', '--gateway-hosts'])(
    'writes nothing if %s makes a certificate too large for TLS',
    async (flag) => {
      const certs = newDirectory();
      const hosts = Array.from({ length: 420 }, (_, index) => `${'long.'.repeat(48)}h${index}`);
      expect(await kv('certs', 'create', certs, flag, hosts.join())).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(`${flag}: the certificate and its CA would have`),
      });
      expect(readdirSync(certs)).toEqual([]);
    },
  );

  it('lets only one of several simultaneous commands create the certificates', async () => {
    const home = join(newDirectory(), 'new');
    const results = await Promise.all([1, 2, 3].map(() => kv('certs', 'create', home)));
    expect(results.map(({ code }) => code).sort()).toEqual([0, 2, 2]);
  });

  type At = Awaited<ReturnType<typeof created>>;
  it.each<[string, (at: At) => void]>([
    ['is not the key of ca.crt', (at) => copyFileSync(at('node.key'), at('ca.key'))],
    ['expected a private key', (at) => copyFileSync(at('ca.crt'), at('ca.key'))],
    ['names no host', (at) => copyFileSync(at('client.crt'), at('node.crt'))],
    ['hard links', (at) => linkSync(at('client.key'), at('copy'))],
    [
      'is no authority',
      (at) => ['crt', 'key'].forEach((kind) => copyFileSync(at(`node.${kind}`), at(`ca.${kind}`))),
    ],
  ])('refuses to renew with the error: %s', expectNoRenewal);

  itOnUnix('renews nothing if one file is a link to another (needs symbolic links)', () =>
    expectNoRenewal('one would overwrite the other', (at) => {
      rmSync(at('node.key'));
      symlinkSync('node.crt', at('node.key'));
    }),
  );

  async function expectNoRenewal(problem: string, spoil: (at: At) => void): Promise<void> {
    const at = await created();
    spoil(at);
    const before = contentOf(at());
    expect(await kv('certs', 'create', at(), '--renew')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(problem),
    });
    expect(contentOf(at())).toEqual(before);
  }

  it('renews nothing if one file cannot be written', async () => {
    const at = await created();
    const before = contentOf(at());
    const failing: typeof createFile = (path, options) =>
      path.endsWith('node.key') ? Promise.reject(new Error('ENOSPC')) : createFile(path, options);
    const io = { openFile, createFile: failing };
    expect(await runCli(new FakeStore(), ['certs', 'create', at(), '--renew'], { io })).toMatchObject({
      code: 3,
    });
    expect(contentOf(at())).toEqual(before);
  });

  it('renews under the authority that matches ca.key if ca.crt holds two', async () => {
    const [at, next] = await Promise.all([created(), created()]);
    appendFileSync(at('ca.crt'), readFileSync(next('ca.crt')));
    copyFileSync(next('ca.key'), at('ca.key'));
    await kv('certs', 'create', at(), '--renew');
    expect(certificateAt(at('node.crt')).checkIssued(certificateAt(next('ca.crt')))).toBe(true);
  });

  it('lets renewed certificates expire no later than their authority', async () => {
    const at = await created();
    const { validTo } = certificateAt(at('ca.crt'));
    const renewAt = (nowMs: number) =>
      runCli(Object.assign(new FakeStore(), { nowMs }), ['certs', 'create', at(), '--renew'], {
        io: { openFile, createFile },
      });
    expect((await renewAt(Date.parse(validTo) - 1_000)).stderr).toContain('when their authority expires');
    expect(certificateAt(at('node.crt')).validTo).toBe(validTo);
    expect(await renewAt(Date.parse(validTo) + 1_000)).toMatchObject({ code: 2 });
  });
});

it.each([
  [['--token-file', `ops.${'s3cret'.repeat(60)}`]],
  [['--token=ops.s3cret']],
  [['--tls-key', Buffer.alloc(90, 'key').toString('base64').concat('s3cret')]],
])('does not repeat a secret that was given in place of a file: %#', async (flags) => {
  const { connect } = systemIo(new AbortController().signal);
  const argv = ['--endpoints', '127.0.0.1:1', ...flags, 'get', 'k'];
  const { stderr } = await runCli(new FakeStore(), argv, { io: { openFile, connect } });
  expect(stderr).toMatch(/token|keyFile/);
  expect(stderr).not.toContain('s3cret');
});

it('does not repeat an excess argument, which may be a secret after a stray space', async () => {
  const { stderr } = await runCli(new FakeStore(), ['put', 'password', 'top', 's3cret']);
  expect(stderr).toContain('Expected 2 arguments but got 3.\n');
  expect(stderr).not.toContain('s3cret');
});
