/** Damaged hellos and frames for the frame socket of a real server on loopback, which echoes every message. */
import { deepEqual, equal } from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';

import { framed } from '@kv/proto';
import { systemTimers } from '@kv/storage';
import { type ServedCall, ServerConnections } from '@kv/streams';
import type { SeededRandom } from '@kv/testing';

import { cut, mutate } from '../mutate.js';
import type { Target } from '../target.js';
import { damagedFrames, frameBytesMax, plainFrames } from './wire.js';

const path = '/fuzz.Echo/Echo';
const emptyFrame = framed(Buffer.alloc(0));
const endMessage = Buffer.of(0);

export const frameSocket: Target = {
  cases: 1_000,
  async run(random) {
    const { port, stop } = await startServer();
    const session = connectHttp2(`http://127.0.0.1:${port}`).on('error', () => undefined);
    try {
      return await changeOver(session, port, random);
    } finally {
      await stop();
    }
  },
};

async function changeOver(session: ClientHttp2Session, port: number, random: SeededRandom): Promise<boolean> {
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', 'kv-frames': '2' };
  const stream = session
    .request(headers)
    .on('error', () => undefined)
    .resume();
  const [offer] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  const hello = Buffer.from(`KVF2${String(offer['kv-frames'])}`);
  const given =
    random.float() < 0.25 ? Buffer.concat([hello.subarray(0, 1), mutate(hello.subarray(1), random)]) : hello;
  const socket = connect({ port, host: '127.0.0.1', noDelay: true }).on('error', () => undefined);
  const chunks: Buffer[] = [];
  const isAccepted = await new Promise((resolve) => {
    socket.on('data', (chunk: Buffer) => resolve(chunks.push(chunk) > 0)).on('close', () => resolve(false));
    socket.write(given);
  });
  equal(isAccepted, given.equals(hello));
  if (!isAccepted) return false;

  const bytes = Buffer.concat([damagedFrames(random), framed(endMessage)]);
  const sent = plainFrames(bytes);
  const endAt = sent.messages.findIndex((message) => message.equals(endMessage));
  // The damage may have made the end a part of another message. The server then waits until it loses the socket.
  const isEndLost = endAt === -1 && sent.isCutShort !== undefined;
  const expected = withoutPings(endAt === -1 ? sent.messages : sent.messages.slice(0, endAt));
  const echoed = (): Buffer[] => withoutPings(plainFrames(Buffer.concat(chunks)).messages);
  const ended = once(stream, 'trailers') as Promise<[IncomingHttpHeaders]>;
  stream.write(emptyFrame);
  for (const chunk of cut(bytes, random)) socket.write(chunk);
  while (echoed().length < expected.length) await once(socket, 'data');
  if (isEndLost) socket.end();
  const [trailers] = await ended;
  while (!isEndLost && socket.bytesRead < Number(trailers['kv-frames'])) await once(socket, 'data');
  deepEqual(echoed(), expected);
  equal(trailers['grpc-status'] === '0', endAt !== -1);
  return endAt !== -1;
}

function withoutPings(messages: readonly Buffer[]): Buffer[] {
  return messages.filter(({ length }) => length > 0);
}

async function startServer(): Promise<{ port: number; stop: () => Promise<void> }> {
  const open = (call: ServedCall) => ({
    onMessage: (message: Buffer) => call.send(message),
    onEnd: () => call.end(),
  });
  const times = { handshakeMs: 10_000, idleMs: 10_000, keepAliveMs: 10_000, keepAliveTimeoutMs: 10_000 };
  const counts = { connectionsMax: 2, callsMax: 2, resetsMax: 9, costPerTurnMax: 64 };
  const connections = new ServerConnections(
    {
      methods: new Map([[path, { requestBytesMax: frameBytesMax, isStream: true, open }]]),
      limits: { ...times, ...counts, windowBytes: 65_535, heldBytesMax: 2 ** 24 },
      failureOf: (error) => ({ status: 3, details: String(error) }),
    },
    { timers: systemTimers() },
  );
  const server = connections.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const stop = async (): Promise<void> => {
    // Node has been seen to corrupt its heap if a connection is destroyed in the turn in which it reads trailers.
    await new Promise((resolve) => setImmediate(resolve));
    await Promise.all([once(server.close(), 'close'), connections.close(0)]);
  };
  return { port: (server.address() as AddressInfo).port, stop };
}
