import { once } from 'node:events';
import { connect as connectHttp2, constants } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { afterEach, expect, it } from '@jest/globals';
import { encodeFramed, GetRequest } from '@kv/proto';

import { resetsPerConnectionMax } from '../src/limits.js';
import { startGrpcNode } from './grpc-node.js';
import { rawClient } from './secured-node.js';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const frameTypes = { reset: 3, goAway: 7 };
const prefaceBytes = 24;
const getPath = '/kv.v1.KV/Get';

/** Calls back with each HTTP/2 frame that the socket receives. */
function onFrames(socket: Socket, skippedBytes: number, onFrame: (frame: Buffer) => void): void {
  let rest = Buffer.alloc(0);
  let at = skippedBytes;
  socket.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= at + 9 && rest.length >= at + 9 + rest.readUIntBE(at, 3)) {
      const end = at + 9 + rest.readUIntBE(at, 3);
      onFrame(rest.subarray(at, end));
      [rest, at] = [rest.subarray(end), 0];
    }
  });
}

/** A client that reaches a node through a relay, which notes the client's resets and the error codes of the node's GOAWAY frames. */
async function relayedClient() {
  const { node } = await startGrpcNode();
  ends.push(() => node.stop({ drainMs: 0 }));
  const seen = { resets: 0, goAways: [] as number[] };
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: node.port, noDelay: true });
    for (const socket of [client, server]) ends.push(() => socket.on('error', () => undefined).destroy());
    client.pipe(server).pipe(client);
    onFrames(client, prefaceBytes, (frame) => void (seen.resets += Number(frame[3] === frameTypes.reset)));
    onFrames(server, 0, (frame) => {
      if (frame[3] === frameTypes.goAway) seen.goAways.push(frame.readUInt32BE(13));
    });
  }).listen(0, '127.0.0.1');
  await once(relay, 'listening');
  const client = rawClient({ ...node, port: (relay.address() as AddressInfo).port });
  ends.push(() => relay.close(), client.close);
  return { client, seen };
}

it('our client resets no call that was refused, and keeps its connection', async () => {
  const { client, seen } = await relayedClient();
  const refused = () =>
    expect(client.first(getPath, Buffer.alloc(0))).rejects.toMatchObject({ code: 'invalid-argument' });
  for (let calls = 0; calls < resetsPerConnectionMax + 300; calls += 100)
    await Promise.all(Array.from({ length: 100 }, refused));
  expect(seen).toEqual({ resets: 0, goAways: [] });
}, 60_000);

it('a client that resets its finished calls is asked to leave before HTTP/2 ends the connection with an error', async () => {
  const { node } = await startGrpcNode();
  const session = connectHttp2(`http://${node.address}`);
  ends.push(
    () => node.stop({ drainMs: 0 }),
    () => setImmediate(() => session.destroy()),
  );
  const goAway = once(session, 'goaway');
  const request = encodeFramed(GetRequest, GetRequest.create({ key: Buffer.from('k') }));
  const getAndReset = async (): Promise<void> => {
    const stream = session.request({
      ':method': 'POST',
      ':path': getPath,
      'content-type': 'application/grpc',
    });
    stream.on('error', () => undefined).on('end', () => stream.close(constants.NGHTTP2_CANCEL));
    await new Promise((resolve) => stream.end(request).resume().once('close', resolve));
  };
  while (!session.closed && !session.destroyed) await Promise.all(Array.from({ length: 100 }, getAndReset));
  expect((await goAway)[0]).toBe(constants.NGHTTP2_NO_ERROR);
}, 60_000);
