import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

import { describe, expect, it } from '@jest/globals';
import type { KvClientOptions } from '@kv/client';

import { eventually } from './eventually.js';
import { startGatewayProcess } from './gateway-process.js';
import { startInProcess } from './node-in-process.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const { tls, nodeTls, path, token } = await trialSecurity(stage);
const plain = await startInProcess(stage, { httpPort: 0 });
const secured = await startInProcess(stage, { ...nodeTls, usersFile: path('users.yaml'), httpPort: 0 });
await Promise.all([plain.serving(), secured.serving()]);
const tlsFlags = ['--listen-tls-cert', nodeTls.tlsCertFile, '--listen-tls-key', nodeTls.tlsKeyFile];
const [gateway, securedGateway] = await Promise.all([
  startGatewayProcess(stage, [plain.address], []),
  startGatewayProcess(stage, [plain.address], tlsFlags),
]);

async function listen(onConnection: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => onConnection(socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  stage.atEnd(() => void server.close());
  return local((server.address() as AddressInfo).port);
}

const local = (port: number | undefined) => `127.0.0.1:${port!}`;
const closing = await listen((socket) => socket.end());
const mail = await listen((socket) => socket.end('220 mail.example ready\r\n'));
const redisWithPassword = await listen((socket) => socket.end('-NOAUTH Authentication required.\r\n'));

/** Asks until the reason names the cause, because on a busy machine a first attempt may end before the port has answered. */
async function expectReason(address: string, options: KvClientOptions, cause: RegExp): Promise<void> {
  let reason: string | undefined;
  await eventually(
    `the client is told ${cause.source}`,
    async () => {
      const client = stage.client([address], options);
      ({ reason } = await client.health());
      await client.close();
      return cause.test(reason ?? '');
    },
    20_000,
  ).catch(() => undefined);
  expect(reason).toMatch(cause);
}

describe.each([
  ['in plain text', {}],
  ['with TLS', { tls }],
])('a client %s is told what answers', (_, options) => {
  it.each([
    ['at a console', local(plain.httpPort), /it is an HTTP\/1 server.*gRPC port/],
    ['at a gateway', local(gateway.port), /it is a Redis server or gateway.*gRPC port/],
    ['at a Redis server with a password', redisWithPassword, /it is a Redis server/],
    ['at a port that only closes', closing, /without an answer \(is it a forwarded port/],
  ])('%s', (_, address, cause) => expectReason(address, options, cause));
});

it.each([
  ['a node with TLS, in plain text', secured.address, {}, /it needs TLS/],
  ['a node without TLS, with TLS', plain.address, { tls }, /does not speak TLS/],
  ['a console with TLS', local(secured.httpPort), { tls }, /HTTP.* server.*console/],
  ['a gateway with TLS', local(securedGateway.port), { tls }, /it is a Redis server or gateway/],
  ['a server of another protocol', mail, {}, /neither in gRPC nor in TLS/],
  ['a node without a token', secured.address, { tls: { caFile: tls.caFile } }, /token/],
  [
    'a node with a wrong token',
    secured.address,
    { tls: { caFile: tls.caFile }, token: `${token.trim()}x` },
    /token/,
  ],
])('health gives the reason to a client that calls %s', (_, address, options, cause) =>
  expectReason(address, options, cause),
);

it('health is good with TLS and a valid token', async () => {
  const client = stage.client([secured.address], { tls: { caFile: tls.caFile }, token: token.trim() });
  await eventually('the client is healthy', async () => (await client.health()).canWrite);
  expect(await client.health({ timeoutMs: 60_000 })).toEqual({ canRead: true, canWrite: true });
});
