import { once } from 'node:events';
import { type ClientHttp2Stream, connect, type IncomingHttpHeaders } from 'node:http2';

import { afterEach, expect, it } from '@jest/globals';
import { encodeFramed, GetRequest, SessionRequest, SessionResponse } from '@kv/proto';
import { createMemoryFileSystem } from '@kv/testing';

import type { Node, NodeOptions } from '../src/index.js';
import { operationsPerTurnMax } from '../src/limits.js';
import { startGrpcNode } from './grpc-node.js';
import { as, clusterSecret, type Headers, rawClient, startSecuredNode, writeUsers } from './secured-node.js';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const sessionPath = '/kv.v1.KV/Session';
const linkPath = '/kv.internal.v1.Replica/Link';
const key = Buffer.from('k');
const nothing = Buffer.alloc(0);

async function setUp(options: Partial<NodeOptions> = {}) {
  const fileSystem = createMemoryFileSystem();
  const users = { admin: { admin: [''] }, app: {} };
  const node = await startSecuredNode(users, { requestTimeoutMs: 60_000, ...options }, fileSystem);
  ends.push(() => node.stop({ drainMs: 0 }));
  return { node, removeApp: () => writeUsers(fileSystem, { admin: users.admin }) };
}

function clientOf(node: Node) {
  const client = rawClient(node);
  ends.push(client.close);
  return client;
}

/** A stream on a connection of its own, which stays open. */
async function openStream(node: Node, path: string, headers: Headers = {}): Promise<ClientHttp2Stream> {
  const connection = connect(`http://${node.address}`).on('error', () => undefined);
  ends.push(() => connection.destroy());
  const request = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers };
  const stream = connection.request(request).on('error', () => undefined);
  await once(stream, 'response');
  return stream;
}

it.each([
  ['denied', 'app', { get: { key } }],
  ['invalid', 'admin', { get: {} }],
  ['empty', 'app', {}],
])('answers another user in the middle of a large batch of %s operations', async (_, user, operation) => {
  const { node } = await setUp();
  const [greedy, other] = [clientOf(node), clientOf(node)];
  const get = () =>
    other.first('/kv.v1.KV/Get', GetRequest.encode(GetRequest.create({ key })).finish(), as('admin'));
  const { stackTraceLimit } = Error;
  await get();
  const count = 40_000;
  const operations = Array.from({ length: count }, (_, id) => ({ id, ...operation }));
  const batch = SessionRequest.encode(SessionRequest.create({ operations })).finish();
  let answered = 0;
  let turnsOfOther = 0;
  let isOver = false;
  const beside = (async () => {
    while (!isOver) {
      await get();
      if (answered > 0 && answered < count) turnsOfOther += 1;
    }
  })();
  let largest = 0;
  for await (const answer of greedy.answers(sessionPath, batch, as(user))) {
    const { results } = SessionResponse.decode(answer);
    answered += results.filter(({ error }) => error !== undefined).length;
    largest = Math.max(largest, results.length);
  }
  isOver = true;
  await beside;
  expect([answered, Error.stackTraceLimit]).toEqual([count, stackTraceLimit]);
  expect(turnsOfOther).toBeGreaterThan(0);
  // The results of one turn of the event loop leave together.
  expect(largest).toBeLessThanOrEqual(2 * operationsPerTurnMax);
});

it('refuses the clients that do not fit its limit of open files, and still lets a member in', async () => {
  const { node, logger } = await startGrpcNode({}, { openFilesMax: 160 });
  ends.push(() => node.stop({ drainMs: 0 }));
  expect(logger.messages('warn')).toContainEqual(expect.stringContaining('ulimit'));
  for (let clients = 0; clients < 10; clients += 1) await openStream(node, sessionPath, as('app'));
  await expect(clientOf(node).first('/kv.v1.Cluster/Status', nothing, as('app'))).rejects.toMatchObject({
    code: 'overloaded',
    message: expect.stringContaining('limit of open files'),
  });
  await expect(clientOf(node).first(linkPath, nothing, {})).resolves.toBeDefined();
});

it.each(['with', 'without'])(
  'lets a member in %s users while clients have all connections, and tells a client why not',
  async (users) => {
    const options = { connectionsMax: 2 };
    const { node } = users === 'with' ? await setUp(options) : await startGrpcNode(options);
    if (users === 'without') ends.push(() => node.stop({ drainMs: 0 }));
    for (let leaked = 0; leaked < 6; leaked += 1) await openStream(node, sessionPath, as('app'));
    await expect(clientOf(node).first('/kv.v1.Cluster/Status', nothing, as('app'))).rejects.toMatchObject({
      code: 'overloaded',
      message: expect.stringContaining('--max-connections'),
    });
    const member = clientOf(node);
    const proof = { 'kv-cluster-secret': clusterSecret };
    await expect(member.first('/kv.v1.Cluster/Describe', nothing, proof)).resolves.toBeDefined();
    await expect(member.first(linkPath, nothing, proof)).resolves.toBeDefined();
    await expect(member.first('/kv.v1.Cluster/Status', nothing, proof)).resolves.toBeDefined();
  },
);

it('ends the idle sessions of a removed user, and gives their places to others', async () => {
  const { node, removeApp } = await setUp({ connectionsMax: 2 });
  const leaked = await openStream(node, sessionPath, as('app'));
  const kept = await openStream(node, sessionPath, as('admin'));
  removeApp();
  const [trailers] = (await once(leaked.resume(), 'trailers')) as [IncomingHttpHeaders];
  expect(trailers['grpc-status']).toBe('16');
  await expect(clientOf(node).first('/kv.v1.Cluster/Status', nothing, as('admin'))).resolves.toBeDefined();
  kept.write(encodeFramed(SessionRequest, SessionRequest.create({ operations: [{ get: { key } }] })));
  await once(kept, 'data');
});
