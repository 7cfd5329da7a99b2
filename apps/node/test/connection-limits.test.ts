import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { afterEach, expect, it } from '@jest/globals';
import { encodeFramed, framed, SessionRequest, SessionResponse, StatusResponse } from '@kv/proto';
import { createMemoryFileSystem } from '@kv/testing';

import type { NodeOptions } from '../src/index.js';
import { answerBytesMax, connectionBytesMax } from '../src/limits.js';
import { as, type Headers, rawClient, startSecuredNode, writeUsers } from './secured-node.js';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const sessionPath = '/kv.v1.KV/Session';
const key = Buffer.from('k');
const gets = (length: number) =>
  SessionRequest.create({ operations: Array.from({ length }, (_, id) => ({ id, get: { key } })) });
const closed = (socket: NodeJS.EventEmitter) =>
  new Promise((resolve) => socket.on('error', () => undefined).once('close', resolve));

async function setUp(options: Partial<NodeOptions> = {}) {
  const fileSystem = createMemoryFileSystem();
  const users = { u: { admin: [''] }, removed: { read: [''] }, demoted: { read: [''] } };
  const node = await startSecuredNode(users, { requestTimeoutMs: 60_000, ...options }, fileSystem);
  const client = rawClient(node);
  ends.push(() => node.stop({ drainMs: 0 }), client.close);
  return {
    node,
    client,
    revoke: () => writeUsers(fileSystem, { u: users.u, demoted: {} }),
    putLarge: () =>
      node.coordinator.put({ key, value: Buffer.alloc(2 ** 20), consistency: 'one', wantPrevious: false }),
    isServed: async () =>
      StatusResponse.decode(await client.first('/kv.v1.Cluster/Status', Buffer.alloc(0), as('u'))).serving,
    metrics: async () =>
      (await fetch(`http://127.0.0.1:${node.httpPort!}/metrics`, { headers: as('u') })).text(),
    /** Sends `count` gets in one message, and counts them by outcome. */
    tally: async (count: number) => {
      const tally: Record<string, number> = {};
      for await (const answer of client.answers(
        sessionPath,
        SessionRequest.encode(gets(count)).finish(),
        as('u'),
      )) {
        for (const { error: { code } = { code: 'ok' } } of SessionResponse.decode(answer).results)
          tally[code] = (tally[code] ?? 0) + 1;
      }
      return tally;
    },
  };
}

it('closes connections that never finish their handshake, on both ports', async () => {
  const { node } = await setUp({ handshakeTimeoutMs: 50 });
  const sockets = [node.port, node.httpPort!].map((port) => connect(port, '127.0.0.1').resume());
  await Promise.all(sockets.map(closed));
  expect(sockets.map(({ readableEnded }) => readableEnded)).toEqual([true, true]);
});

it('closes a connection that makes no call', async () => {
  const { node, metrics } = await setUp({ idleTimeoutMs: 50 });
  await closed(connectHttp2(`http://${node.address}`));
  expect(await metrics()).toContain('kv_connections_dropped_total{limit="idle"} 1\n');
});

it('lets a user in when strangers hold every connection', async () => {
  const { node, isServed, metrics } = await setUp({ connectionsMax: 20, handshakeTimeoutMs: 120_000 });
  const sockets: Socket[] = Array.from({ length: 20 }, () =>
    connect(node.port, '127.0.0.1').on('error', () => undefined),
  );
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  while (!(await metrics()).includes('kv_connections 20\n')) await sleep(10);
  expect(await isServed()).toBe(true);
  expect(await metrics()).toContain('kv_connections 20\n');
});

it('refuses the requests of a client beyond its share, and takes more once they are answered', async () => {
  const { tally } = await setUp({ clientRequestsMax: 10 });
  expect(await tally(25)).toEqual({ ok: 10, overloaded: 15 });
  expect(await tally(10)).toEqual({ ok: 10 });
});

it('does not make a gigabyte of answers to one small message', async () => {
  const { tally, putLarge } = await setUp();
  await putLarge();
  const { ok, overloaded } = await tally(1_024);
  expect(ok! * 2 ** 20).toBeLessThanOrEqual(2 * answerBytesMax);
  expect(ok! + overloaded!).toBe(1_024);
});

it.each([
  ['never finishes its messages', Buffer.from([0, 0, 0x20, 0, 0, 1])],
  ['never reads its answers', encodeFramed(SessionRequest, gets(2))],
])('drops a client that %s when memory runs short, and no other', async (_, bytes) => {
  const { node, putLarge, isServed, metrics } = await setUp();
  await Promise.all([putLarge(), isServed()]);
  const hoarder = connectHttp2(`http://${node.address}`);
  const dropped = closed(hoarder);
  for (
    let streams = 0;
    streams < connectionBytesMax / 2 ** 20 && !hoarder.closed && !hoarder.destroyed;
    streams += 1
  ) {
    const stream = hoarder.request({
      ':method': 'POST',
      ':path': sessionPath,
      'content-type': 'application/grpc',
      ...as('u'),
    });
    stream.on('error', () => undefined).write(bytes);
    await Promise.race([new Promise((resolve) => stream.once('response', resolve)), dropped]);
  }
  await dropped;
  expect(await isServed()).toBe(true);
  expect(await metrics()).toContain('kv_connections_dropped_total{limit="memory"} 1\n');
});

it('ends the unread watches and scans, and the unfinished calls, of users who have lost their right', async () => {
  const { node, revoke, metrics } = await setUp();
  const connection = connectHttp2(`http://${node.address}`, { settings: { initialWindowSize: 0 } });
  // Node has been seen to corrupt its heap if a connection is destroyed in the turn in which it reads trailers.
  ends.push(() => sleep(1).then(() => connection.destroy()));
  await once(connection, 'localSettings');
  const open = async (method: string, user: string, request?: Buffer) => {
    const headers = { ':method': 'POST', ':path': `/kv.v1.KV/${method}`, 'content-type': 'application/grpc' };
    const stream = connection.request({ ...headers, ...as(user) });
    if (request !== undefined) stream.end(framed(request));
    await once(stream, 'response');
    return {
      stream,
      status: once(stream, 'trailers').then(([trailers]) => (trailers as Headers)['grpc-status']),
    };
  };
  const untilWatches = async (count: number): Promise<void> => {
    while (!(await metrics()).includes(`kv_watches ${count}\n`)) await sleep(50);
  };
  const everything = Buffer.alloc(0);
  await open('Watch', 'u', everything).then(({ status }) => void status.catch(() => undefined));
  const calls = await Promise.all([
    open('Watch', 'removed', everything),
    open('Watch', 'demoted', everything),
    open('Scan', 'removed', everything),
    open('Get', 'removed'),
  ]);
  await untilWatches(3);
  revoke();
  await untilWatches(1);
  connection.settings({ initialWindowSize: 65_535 });
  for (const { stream } of calls) stream.resume();
  expect(await Promise.all(calls.map(({ status }) => status))).toEqual(['16', '7', '16', '16']);
}, 30_000);

it('tells a client that its request for reflection is garbage, and goes on', async () => {
  const { client, isServed } = await setUp();
  const path = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo';
  await expect(client.first(path, Buffer.from([0xff, 0xff]), as('u'))).rejects.toMatchObject({
    code: 'invalid-argument',
  });
  expect(await isServed()).toBe(true);
});
