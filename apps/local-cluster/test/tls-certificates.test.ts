import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ConnectionOptions } from 'node:tls';

import { describe, expect, it } from '@jest/globals';
import { KvClient } from '@kv/client';
import type { NodeOptions } from '@kv/node';

import {
  type Certificate,
  type CertificateOptions,
  dayMs,
  makeCertificate,
} from '../../../packages/streams/test/make-certificate.js';
import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { startInProcess } from './node-in-process.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();
const directory = await stage.directory();
let fileCount = 0;

function file(text: string): string {
  const path = join(directory, String((fileCount += 1)));
  writeFileSync(path, text);
  return path;
}

const authority = (name: string, options: CertificateOptions = {}) =>
  makeCertificate(name, { isAuthority: true, ...options });
const root = authority('root');
const other = authority('other');
const issuing = authority('issuing', { issuer: root });
const member = (options: CertificateOptions = {}) =>
  makeCertificate('node', { issuer: root, unit: 'kv-member', ...options });
const bundle = (chain: readonly Certificate[]): string => chain.map(({ cert }) => cert).join('');

const filesOf = (chain: readonly Certificate[], authorities: readonly Certificate[] = [root]) => ({
  tlsCertFile: file(bundle(chain)),
  tlsKeyFile: file(chain[0]!.key),
  tlsCaFile: file(bundle(authorities)),
});
const clientTls = (issuer = root) => {
  const { cert, key } = makeCertificate('client', { issuer, purposes: ['client'] });
  return { ca: issuer.cert, cert, key };
};

/** The settings of two members. */
async function pair() {
  const port = await findFreePorts(2);
  const peers = ['a', 'b'].map((id, index) => ({ id, address: `127.0.0.1:${port + index}` }));
  return [0, 1].map((index) => ({ id: peers[index]!.id, peers, tlsClientAuth: true }));
}

async function startAlone(options: Partial<NodeOptions>) {
  const node = await startInProcess(stage, options);
  await node.serving();
  return node;
}

it('an intermediate is enough as the authority of members, clients and the kv command', async () => {
  const files = filesOf([member({ issuer: issuing })], [issuing]);
  const nodes = await Promise.all((await pair()).map((own) => startAlone({ ...own, ...files })));
  const { address } = nodes[0]!;
  const tls = clientTls(issuing);
  await stage.client([address], { tls }).put('k', 'v', { consistency: 'all' });
  const flags = ['--tls-ca', files.tlsCaFile, '--tls-cert', file(tls.cert), '--tls-key', file(tls.key)];
  expect(await runKv(['--endpoints', address, ...flags, 'get', 'k'])).toMatchObject({ exitCode: 0 });
  // A certificate that the root signed directly is not trusted.
  const outsider = stage.client([address], { tls: { ...clientTls(root), ca: issuing.cert } });
  await expect(outsider.get('k')).rejects.toThrow('not trusted');
});

describe('a member does not start', () => {
  const expired = { endsInMs: -dayMs };
  const under = (issuer: Certificate) => [member({ issuer }), issuer];
  const [old, short] = [authority('old', expired), authority('short', { pathLength: 0 })];
  it.each<[string, readonly Certificate[], readonly Certificate[]]>([
    ['"OU=kv-member, CN=node" has expired', [member(expired)], [root]],
    ['is not valid before', [member({ beginsInMs: dayMs })], [root]],
    ['"CN=late" has expired', under(authority('late', { issuer: root, ...expired })), [root]],
    ['"CN=old" has expired', [member({ issuer: old })], [old, root]],
    ['not valid for servers', [member({ purposes: ['client'] })], [root]],
    ['not valid for clients', [member({ purposes: ['server'] })], [root]],
    [
      '"CN=x" is not valid for servers',
      under(authority('x', { issuer: root, purposes: ['client'] })),
      [root],
    ],
    ['would not trust this certificate', [member({ issuer: other })], [root]],
    ['with its intermediates', [member({ issuer: issuing })], [root]],
    ['PATH_LENGTH_EXCEEDED', under(authority('x', { issuer: short })), [short]],
    ['is no authority', [member()], [member()]],
    ["is not in the cert's list", [member({ hostName: 'kv.example' })], [root]],
    ['have to prove themselves', [member({ unit: 'shop' })], [root]],
  ])('with a certificate that others would refuse: %s', async (problem, chain, authorities) => {
    const [own] = await pair();
    await expect(startInProcess(stage, { ...own, ...filesOf(chain, authorities) })).rejects.toMatchObject({
      reason: 'usage',
      message: expect.stringContaining(problem),
    });
  });
});

it("a node that is alone may have its certificate from another authority than its clients'", async () => {
  const node = await startAlone({ ...filesOf([member({ issuer: other })]), tlsClientAuth: true });
  await stage.client([node.address], { tls: { ...clientTls(), ca: other.cert } }).put('k', 'v');
});

it.each<[string, CertificateOptions]>([
  ['has expired', { endsInMs: -dayMs }],
  ['not valid for clients', { purposes: ['server'] }],
])('a client is not made with a certificate that nodes would refuse: %s', (problem, options) => {
  const { cert, key } = makeCertificate('client', { issuer: root, ...options });
  expect(() => new KvClient('127.0.0.1:1', { tls: { cert, key } })).toThrow(problem);
});

describe('a bundle', () => {
  it.each([
    ['that lacks a line break between two', other.cert.trim() + root.cert],
    ['with byte order marks within', `\ufeff${other.cert}\ufeff${root.cert}`],
    [
      'with comments and indentation',
      `# ours\n${other.cert}subject=root\n${root.cert.replaceAll(/^/gm, '  ')}`,
    ],
    ['with an expired authority', bundle([authority('root', { endsInMs: -dayMs }), root])],
    ['with a key', other.key + root.cert],
  ])('is read in full %s', async (_, text) => {
    const node = await startAlone({ ...filesOf([member()]), tlsCaFile: file(text), tlsClientAuth: true });
    await stage.client([node.address], { tls: { ...clientTls(), ca: text } }).put('k', 'v');
  });

  it.each([
    ['cut within', other.cert.slice(0, 200)],
    ['cut in its first line', other.cert.slice(0, 8)],
    ['without its first line', other.cert.replace(/.*\n/, '')],
    ['without a line within', other.cert.replace(/\n.*/, '')],
    ['cut and followed by another', other.cert.slice(0, 200) + issuing.cert],
    ['in another format', other.cert.replaceAll('CERTIFICATE', 'PKCS7')],
  ])('is refused if its second certificate is %s', (_, second) => {
    expect(() => new KvClient('127.0.0.1:1', { tls: { ca: root.cert + second } })).toThrow(
      'tls.ca: expected whole certificates',
    );
  });

  it('is refused if its second certificate is in UTF-16', () => {
    const ca = root.cert + Buffer.from(other.cert, 'utf16le').toString();
    expect(() => new KvClient('127.0.0.1:1', { tls: { ca } })).toThrow(/^tls.ca: .*has zero bytes/);
  });
});

it.each<[string, (files: ReturnType<typeof filesOf>) => void]>([
  ['has expired', replacing(member({ endsInMs: -dayMs }))],
  ['would not trust', replacing(member({ issuer: other }))],
  ['would refuse its certificate', replacing(member({ hostName: 'kv.example' }))],
  ['have to prove themselves', replacing(member({ unit: 'shop' }))],
  ['up to an authority of --tls-ca', ({ tlsCaFile }) => writeFileSync(tlsCaFile, other.cert)],
  ['cut short', ({ tlsCaFile }) => appendFileSync(tlsCaFile, other.cert.slice(0, 99))],
])(
  'a running member keeps its files in place of ones that would lock it out: %s',
  async (problem, change) => {
    const files = filesOf([member()]);
    const node = await startInProcess(stage, { ...(await pair())[0], ...files });
    change(files);
    await eventually('the node has noticed', () => node.log().includes(problem));
    const { security } = await stage.client([node.address], { tls: clientTls() }).vitals(node.address);
    expect(security?.staleFiles).toContain('--tls-cert');
  },
);

function replacing({ cert, key }: Certificate) {
  return ({ tlsCertFile, tlsKeyFile }: ReturnType<typeof filesOf>): void => {
    writeFileSync(tlsCertFile, cert);
    writeFileSync(tlsKeyFile, key);
  };
}

it.each([0, 1, 2])('reports the earliest expiry of its chain, which is that of link %d', async (first) => {
  const life = (link: number) => ({ endsInMs: (link === first ? 5 : 50) * dayMs });
  const top = authority('top', life(2));
  const middle = authority('middle', { issuer: top, ...life(1) });
  const chain = [member({ issuer: middle, ...life(0) }), middle, top];
  const unrelated = authority('unrelated', { endsInMs: dayMs });
  const { address } = await startAlone(filesOf(chain.slice(0, 2), [unrelated, top]));
  const { security } = await stage.client([address], { tls: { ca: top.cert } }).vitals(address);
  expect(security?.certificateExpiresAtMs).toBe(chain[first]!.expiresAtMs);
});

describe.each(['port', 'httpPort'] as const)('its %s', (name) => {
  async function handshake(port: number, options: ConnectionOptions) {
    const socket = connect({ host: '127.0.0.1', port, ...clientTls(), ...options });
    let session: Buffer | undefined;
    socket.on('session', (offered: Buffer) => (session = offered));
    await once(socket, 'secureConnect');
    const isResumed = socket.isSessionReused();
    // In TLS 1.3 a session is offered after the handshake.
    await once(socket.end('\r\n').resume(), 'close').catch(() => undefined);
    return { session, isResumed };
  }
  const start = async () =>
    (await startAlone({ ...filesOf([member()]), tlsClientAuth: true, httpPort: 0 }))[name]!;

  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'resumes no session of %s, which would skip all checks',
    async (maxVersion) => {
      const port = await start();
      const { session } = await handshake(port, { maxVersion });
      expect(await handshake(port, { maxVersion, session })).toMatchObject({ isResumed: false });
    },
  );

  it('refuses TLS 1.1', async () => {
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' } as const;
    await expect(handshake(await start(), old)).rejects.toThrow('protocol version');
  });
});
