import { once } from 'node:events';
import { copyFileSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { get as getPlain, type IncomingMessage } from 'node:http';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { SecureContextOptions } from 'node:tls';

import { describe, expect, it } from '@jest/globals';
import { KvClient, type KvClientOptions } from '@kv/client';
import type { NodeOptions } from '@kv/node';

import { makeCertificate } from '../../../packages/streams/test/make-certificate.js';
import { eventually } from './eventually.js';
import { startInProcess } from './node-in-process.js';
import { runCommand, runKv } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const [ours, theirs] = await Promise.all([trialSecurity(stage), trialSecurity(stage)]);
const { tls, path, token } = ours;

async function start(options: Partial<NodeOptions>) {
  const node = await startInProcess(stage, options);
  await node.serving();
  return { ...node, client: (given: KvClientOptions) => stage.client([node.address], given) };
}

const mutual = await start({ ...ours.nodeTls, tlsClientAuth: true, httpPort: 0 });

/** Asks until the failure names the cause: on a busy machine a first attempt may end before its handshake does. */
async function expectRefusal(
  { address, client }: typeof mutual,
  options: KvClientOptions,
  cause: RegExp,
): Promise<void> {
  const refused = client(options);
  await eventually(
    `the client is told ${cause.source}`,
    async () => {
      const outcome = await refused.status(address).then(() => 'let in', String);
      expect(outcome).not.toBe('let in');
      return cause.test(outcome);
    },
    20_000,
  );
}

describe('mutual TLS', () => {
  it('serves a client with a certificate, in files or as text that Windows saved', async () => {
    await mutual.client({ tls }).put('a', '1');
    const saved = (name: string) => `\ufeff${readFileSync(path(name), 'utf8').replaceAll('\n', '\r\n')}`;
    const pem = {
      ca: saved('ca.crt'),
      cert: saved('client.crt'),
      key: Buffer.from(saved('client.key'), 'utf16le'),
    };
    expect(await mutual.client({ tls: { ...pem, serverName: 'localhost' } }).get('a')).toBe('1');
  });

  it('checks the certificate against an IP address that is given as the server name', async () => {
    await mutual.client({ tls }).put('by address', '1');
    expect(await mutual.client({ tls: { ...tls, serverName: '::1' } }).get('by address')).toBe('1');
  });

  it.each<[string, KvClientOptions, RegExp]>([
    [
      'expects another address',
      { tls: { ...tls, serverName: '192.0.2.10' } },
      /192\.0\.2\.10 is not in the cert/,
    ],
    ['speaks plain text', {}, /it needs TLS/],
    ['has no certificate', { tls: { caFile: tls.caFile } }, /needs a client certificate/],
    [
      'has one of another authority',
      { tls: { ...theirs.tls, caFile: tls.caFile } },
      /certificate is not trusted/,
    ],
    ['does not trust the node', { tls: true }, /self-signed|unable to verify/],
    ['expects another name', { tls: { ...tls, serverName: 'kv.example' } }, /does not match/],
  ])('tells a client why not that %s', (_, options, cause) => expectRefusal(mutual, options, cause));

  it('guards the HTTP port, too, but for health', async () => {
    const ca = readFileSync(tls.caFile);
    const statusOf = (route: string, own = {}) =>
      new Promise((resolve, reject) => {
        get(
          `https://127.0.0.1:${mutual.httpPort!}${route}`,
          { ca, ...own, headers: { connection: 'close' } },
          (response) => resolve(response.resume().statusCode),
        ).on('error', reject);
      });
    const own = { cert: readFileSync(tls.certFile), key: readFileSync(tls.keyFile) };
    expect([await statusOf('/readyz'), await statusOf('/metrics')]).toEqual([200, 401]);
    expect([await statusOf('/', own), await statusOf('/metrics', own)]).toEqual([200, 200]);
  });

  it('never lets a client fall back to plain text', async () =>
    expectRefusal(await start({}), { tls }, /does not speak TLS/));

  it.each([
    ['a member', path('node'), '0'],
    ['a client', path('client'), '7'],
    ['a member of another authority', theirs.path('node'), '16'],
  ])("answers a member's call with the certificate of %s", async (_, name, status) => {
    const own = { cert: readFileSync(`${name}.crt`), key: readFileSync(`${name}.key`) };
    expect(await statusOfMemberCall(mutual.address, own)).toBe(status);
  });

  it("takes nobody for a member whose certificate has a member's OU, but is only for clients", async () => {
    const issuer = makeCertificate('company', { isAuthority: true });
    const tlsCaFile = path('with-company.crt');
    writeFileSync(tlsCaFile, readFileSync(tls.caFile, 'utf8') + issuer.cert);
    const { address } = await start({ ...ours.nodeTls, tlsCaFile, tlsClientAuth: true });
    const { cert, key } = makeCertificate('app', { issuer, unit: 'kv-member', purposes: ['client'] });
    expect(await statusOfMemberCall(address, { cert, key })).toBe('7');
  });
});

async function statusOfMemberCall(address: string, own: SecureContextOptions, headers = {}) {
  const session = connect(`https://${address}`, { ca: readFileSync(tls.caFile), ...own });
  const call = session.request({
    ':method': 'POST',
    ':path': '/kv.internal.v1.Replica/Link',
    'content-type': 'application/grpc',
    ...headers,
  });
  const [trailers] = (await once(call.end().resume(), 'trailers')) as [IncomingHttpHeaders];
  session.destroy();
  return trailers['grpc-status'];
}

describe('a busy client', () => {
  const frameSocketsOf = async ({ httpPort }: typeof mutual, secure: boolean): Promise<number> => {
    const options = {
      ca: readFileSync(tls.caFile),
      headers: { authorization: `Bearer ${token.trim()}`, connection: 'close' },
    };
    const request = (secure ? get : getPlain)(
      `${secure ? 'https' : 'http'}://127.0.0.1:${httpPort!}/metrics`,
      options,
    );
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return Number(/^kv_frame_sockets (\d+)$/m.exec(await text(response))![1]);
  };

  it.each([
    ['TLS', ours.nodeTls, { tls }],
    ['TLS in a transition', { ...ours.nodeTls, transition: true }, { tls }],
    ['plain text in a transition', { ...ours.nodeTls, transition: true }, {}],
    ['plain text', {}, {}],
  ])(
    'moves to a frame socket over %s, and is shut out there when its user is removed',
    async (name, own, options) => {
      const usersFile = join(await stage.directory(), 'users.yaml');
      copyFileSync(path('users.yaml'), usersFile);
      const node = await start({ ...own, usersFile, httpPort: 0 });
      const sockets = () => frameSocketsOf(node, 'tlsCertFile' in own);
      const staying = node.client({ ...options, token, tcpFrames: false });
      for (let count = 0; count < 40; count += 1) await staying.put('a', '1');
      expect(await sockets()).toBe(0);
      const client = node.client({ ...options, token });
      for (let count = 0; count < 40; count += 1) await client.put('a', String(count));
      await eventually('the client has a frame socket', async () => (await sockets()) === 1);
      const large = 'v'.repeat(2 ** 20);
      expect([(await client.put('a', large)).previous, await client.get('a')]).toEqual(['39', large]);
      // A transition lets everybody in.
      if (name.includes('transition')) return;
      await runKv(['users', 'remove', usersFile, 'ops']);
      await eventually('the node has read it', () => node.log().includes('read again'));
      await expect(client.put('a', '2')).rejects.toMatchObject({ code: 'unauthenticated' });
    },
  );

  it('makes the members use frame sockets for each other', async () => {
    const first = await start({ ...ours.nodeTls, httpPort: 0 });
    const second = await start({ ...ours.nodeTls, id: 'b', join: first.address });
    const client = second.client({ tls, tcpFrames: false, routing: false, consistency: 'all' });
    await eventually('a member has a frame socket', async () => {
      await client.put('a', '1');
      return (await frameSocketsOf(first, true)) > 0;
    });
    await client.put('a', '2');
    expect(await client.get('a')).toBe('2');
  });

  it.each([
    ['TLS', ours.nodeTls, { tls }],
    ['plain text', {}, {}],
  ])(
    'lets its process end after unref() over %s, if the first address of the host fails',
    async (_, own, options) => {
      const { address } = await start(own);
      const script = `
      import dns from 'node:dns';
      import { KvClient } from ${JSON.stringify(new URL('../../../packages/client/dist/index.js', import.meta.url).href)};
      const addresses = [{ address: '::1', family: 6 }, { address: '127.0.0.1', family: 4 }];
      dns.lookup = (host, options, done) => setImmediate(done, null, addresses);
      const options = ${JSON.stringify({ ...options, routing: false, timeoutMs: 20_000 })};
      const client = new KvClient('${address.replace('127.0.0.1', 'localhost')}', options).unref();
      for (let count = 0; count < 100; count += 1) await client.put('a', String(count));
      console.log(await client.get('a'));
    `;
      const { exitCode, stdout } = await runCommand(process.execPath, ['--input-type=module', '-e', script]);
      expect([exitCode, stdout.trim()]).toEqual([0, '99']);
    },
  );

  it('stays on gRPC with a node that has --tcp-frames=false', async () => {
    const node = await start({ tcpFrames: false, httpPort: 0 });
    const client = node.client({});
    for (let count = 0; count < 100; count += 1) await client.put('a', '1');
    expect(await frameSocketsOf(node, false)).toBe(0);
  });
});

describe('files that change', () => {
  const itWithLinks = process.platform === 'win32' ? it.skip : it;

  itWithLinks(
    'give new connections the new certificate when a link is swapped, and leave the old connections alone (needs symbolic links, a privilege on Windows)',
    async () => {
      const link = join(await stage.directory(), 'current');
      symlinkSync(ours.directory, link);
      const node = await start({ tlsCertFile: join(link, 'node.crt'), tlsKeyFile: join(link, 'node.key') });
      const connected = node.client({ tls });
      const following = node.client({ tls: { caFile: join(link, 'ca.crt') } });
      await connected.put('a', '1');
      symlinkSync(theirs.directory, `${link}.new`);
      renameSync(`${link}.new`, link);
      expect(await following.get('a')).toBe('1');
      // It could not connect again: it trusts the old authority only.
      expect(await connected.get('a')).toBe('1');
      await expectRefusal(node, { tls }, /certificate/);
    },
  );

  it('let a new cluster secret in beside the old one, and then shut the old one out', async () => {
    const clusterSecretFile = join(await stage.directory(), 'secret');
    const secrets = ['o'.repeat(32), 'n'.repeat(32)];
    writeFileSync(clusterSecretFile, secrets[0]!);
    const { address } = await start({ ...ours.nodeTls, clusterSecretFile });
    const answers = async (): Promise<string> => {
      const asked = secrets.map((secret) => statusOfMemberCall(address, {}, { 'kv-cluster-secret': secret }));
      return (await Promise.all(asked)).join();
    };
    expect(await answers()).toBe('0,16');
    writeFileSync(clusterSecretFile, secrets.join('\n'));
    await eventually('both are accepted', async () => (await answers()) === '0,0');
    writeFileSync(clusterSecretFile, secrets[1]!);
    await eventually('the old one is refused', async () => (await answers()) === '16,0');
  });

  it('let members that run move to a new authority', async () => {
    const home = await stage.directory();
    const files = {
      tlsCaFile: join(home, 'ca'),
      tlsCertFile: join(home, 'crt'),
      tlsKeyFile: join(home, 'key'),
    };
    const write = (authorities: readonly (typeof ours)[], own: typeof ours): void => {
      writeFileSync(
        files.tlsCaFile,
        authorities.map((each) => readFileSync(each.tls.caFile, 'utf8')).join(''),
      );
      copyFileSync(own.nodeTls.tlsCertFile, files.tlsCertFile);
      copyFileSync(own.nodeTls.tlsKeyFile, files.tlsKeyFile);
    };
    write([ours], ours);
    const first = await start({ ...files, tlsClientAuth: true });
    const second = await start({ ...files, tlsClientAuth: true, id: 'b', join: first.address });
    const steps = [
      [[ours, theirs], ours],
      [[ours, theirs], theirs],
      [[theirs], theirs],
    ] as const;
    for (const [done, [authorities, own]] of steps.entries()) {
      write(authorities, own);
      const hasRead = ({ log }: typeof first): boolean => log().split('read again').length > done + 1;
      await eventually('both have read the files', () => hasRead(first) && hasRead(second));
      await second.client({ tls: own.tls }).put('a', '1', { consistency: 'all' });
    }
    await expectRefusal(first, { tls: { ...tls, caFile: theirs.tls.caFile } }, /not trusted/);
  });

  it('keep the users while the file is broken, and take a removed user out of open sessions', async () => {
    const usersFile = join(await stage.directory(), 'users.yaml');
    copyFileSync(path('users.yaml'), usersFile);
    const node = await start({ usersFile });
    const client = node.client({ token });
    await client.put('a', '1');
    writeFileSync(usersFile, 'users: [');
    await eventually('the node has noticed', () => node.log().includes('cannot be used'));
    expect((await client.vitals(node.address)).security?.staleFiles).toEqual(['--users']);
    expect(await client.get('a')).toBe('1');
    copyFileSync(path('users.yaml'), usersFile);
    await runKv(['users', 'remove', usersFile, 'ops']);
    await eventually('the node has read it', () => node.log().includes('read again'));
    // The node also ends the session, once. A put that crosses that end gets no answer, so its outcome is unknown.
    const put = () => client.put('a', '2').catch((error: unknown) => error);
    const refusals = [await put(), await put()];
    expect(refusals).toMatchObject([{ code: 'unauthenticated' }, { code: 'unauthenticated' }]);
    expect(refusals).toContainEqual(expect.objectContaining({ outcome: 'not-applied' }));
    expect(node.log()).not.toContain(token.trim());
  });
});

it.each<[string, Partial<NodeOptions>]>([
  ['needs both --tls-cert and --tls-key', { tlsCaFile: tls.caFile }],
  ['needs --tls-ca', { tlsClientAuth: true }],
  ['is not the key of --tls-cert', { ...ours.nodeTls, tlsKeyFile: tls.keyFile }],
  ['client.key: expected whole certificates', { ...ours.nodeTls, tlsCaFile: tls.keyFile }],
  ['expected a private key', { ...ours.nodeTls, tlsKeyFile: tls.caFile }],
  ['cannot be read (ENOENT)', { usersFile: path('missing') }],
  ['one secret a line', { clusterSecretFile: tls.caFile }],
  ['members have to prove themselves', { usersFile: path('users.yaml'), id: 'a', join: mutual.address }],
])('a node does not start half secured: %s', async (problem, options) => {
  await expect(start(options)).rejects.toMatchObject({
    reason: 'usage',
    message: expect.stringContaining(problem),
  });
});

it.each<[string, KvClientOptions]>([
  ['needs its key', { tls: { certFile: tls.certFile } }],
  ['tls.ca: expected whole certificates', { tls: { ca: tls.caFile } }],
  ['a path is needed, not PEM', { tls: { keyFile: readFileSync(tls.keyFile, 'utf8') } }],
  ['rejectUnauthorized', { tls: { rejectUnauthorized: false } as never }],
  ['token: expected a single word', { token: '' }],
])('a client is not made half secured: %s', (problem, options) => {
  expect(() => new KvClient(mutual.address, options)).toThrow(problem);
});

it('the console loads nothing foreign, and no other page may frame it', async () => {
  const { httpPort } = await start({ httpPort: 0 });
  const { headers } = await fetch(`http://127.0.0.1:${httpPort!}/`, { method: 'HEAD' });
  expect(headers.get('content-security-policy')).toMatch(/default-src 'self';.*frame-ancestors 'none'/);
});
