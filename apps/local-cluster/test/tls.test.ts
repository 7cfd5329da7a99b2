import { once } from 'node:events';
import { copyFileSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { get } from 'node:https';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';
import { KvClient, type KvClientOptions } from '@kv/client';
import { createNode, type NodeOptions, systemPorts } from '@kv/node';
import { createRecordingLogger } from '@kv/testing';

import { eventually } from './eventually.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const [ours, theirs] = await Promise.all([trialSecurity(stage), trialSecurity(stage)]);
const { tls, path, token } = ours;

async function start(options: Partial<NodeOptions>) {
  const logger = createRecordingLogger();
  const node = await createNode({ dataDirectory: ':memory:', port: 0, ...options }, systemPorts({ logger }));
  stage.atEnd(() => node.stop({ drainMs: 0 }));
  await node.serving();
  const { address } = node;
  return {
    httpPort: node.httpPort,
    address,
    log: () => JSON.stringify(logger.entries),
    client: (given: KvClientOptions) => stage.client([address], given),
  };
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

  it.each<[string, KvClientOptions, RegExp]>([
    ['speaks plain text', {}, /does it need TLS/],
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
    // The second of each pair resumes the TLS session of the first.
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
    const session = connect(`https://${mutual.address}`, {
      ca: readFileSync(tls.caFile),
      cert: readFileSync(`${name}.crt`),
      key: readFileSync(`${name}.key`),
    });
    const call = session.request({
      ':method': 'POST',
      ':path': '/kv.internal.v1.Replica/Link',
      'content-type': 'application/grpc',
    });
    const [trailers] = (await once(call.end().resume(), 'trailers')) as [IncomingHttpHeaders];
    session.destroy();
    expect(trailers['grpc-status']).toBe(status);
  });
});

describe('files that change', () => {
  it('give new connections the new certificate when a link is swapped, and leave the old connections alone', async () => {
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
    await expect(client.put('a', '2')).rejects.toMatchObject({
      code: 'unauthenticated',
      outcome: 'not-applied',
    });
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
  ['token: one word', { token: '' }],
])('a client is not made half secured: %s', (problem, options) => {
  expect(() => new KvClient(mutual.address, options)).toThrow(problem);
});
