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
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', 'kv-frames': '1' };
  const stream = session
    .request(headers)
    .on('error', () => undefined)
    .resume();
  const [offer] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  const hello = Buffer.from(`KVF1${String(offer['kv-frames'])}`);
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

  const bytes = damagedFrames(random);
  stream.write(emptyFrame);
  for (const chunk of cut(bytes, random)) socket.write(chunk);
  socket.end();
  const [trailers] = (await once(stream, 'trailers')) as [IncomingHttpHeaders];
  while (socket.bytesRead < Number(trailers['kv-frames'])) await once(socket, 'data');
  const [sent, echoed] = [plainFrames(bytes), plainFrames(Buffer.concat(chunks))];
  const withoutPings = (messages: readonly Buffer[]): Buffer[] => messages.filter(({ length }) => length > 0);
  deepEqual(withoutPings(echoed.messages), withoutPings(sent.messages));
  equal(trailers['grpc-status'] === '0', sent.isCutShort === false);
  return sent.isCutShort === false;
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
    // Node 20 corrupts its heap if a connection is destroyed in the turn in which it reads trailers.
    await new Promise((resolve) => setImmediate(resolve));
    await Promise.all([once(server.close(), 'close'), connections.close(0)]);
  };
  return { port: (server.address() as AddressInfo).port, stop };
}
