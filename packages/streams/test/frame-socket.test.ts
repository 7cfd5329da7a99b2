import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { ticking } from '@kv/testing';

import { changeOverMessages, framesHeader, helloPrefix } from '../src/frame-socket.js';
import { longMs, materialOf, path, requestBytesMax, startEnds, startServer, undo, until } from './ends.js';
import { makeCertificate } from './make-certificate.js';
import { silence } from './relay.js';

async function makeBusy(call: (text: string) => Promise<string>): Promise<void> {
  for (let count = 0; count < 2 * changeOverMessages; count += 1)
    expect(await call(`${count}`)).toBe(`${count}`);
}

/** Returns a client whose stream is busy, and has changed over if `tcpFrames` is on. */
async function setUp(options: Parameters<typeof startEnds>[0] = {}) {
  const ends = await startEnds(options);
  await makeBusy(ends.call);
  if (options.tcpFrames !== false) while (ends.server.frameSockets === 0) await ends.call('more');
  await makeBusy(ends.call);
  return ends;
}

describe.each([
  ['gRPC', false, false],
  ['gRPC with TLS', false, true],
  ['a frame socket', true, false],
  ['a frame socket with TLS', true, true],
])('a stream on %s', (_, tcpFrames, tls) => {
  it('carries small and large messages in order, and counts as one connection', async () => {
    const { call, received, server, connections } = await setUp({ tcpFrames, tls });
    const texts = Array.from({ length: 300 }, (_, index) =>
      `${index}`.padEnd(index % 50 === 0 ? 700_000 : 9),
    );
    expect(await Promise.all(texts.map(call))).toEqual(texts);
    expect(received.slice(-300).map((message) => parseInt(message.toString('latin1', 4, 9)))).toEqual([
      ...texts.keys(),
    ]);
    expect([server.table.size, server.frameSockets]).toEqual([1, Number(tcpFrames)]);
    expect(connections[0]!.answers.from.bytesRead < 100_000).toBe(tcpFrames);
  });

  it('delivers every answer of a node that stops, and reports the rest as not applied', async () => {
    const { call, calls, received, server, connections } = await setUp({ tcpFrames, tls });
    const results = [call('keep'.padEnd(900_000)), call('keep, but never begin')];
    await until(() => received.at(-1)!.includes('never'));
    // The status overtakes the last answer.
    connections[1]?.answers.from.pause();
    calls[0]!.send(received.at(-2)!);
    const closed = server.close(longMs);
    await ticking.sleep(30);
    connections[1]?.answers.from.resume();
    expect((await Promise.all(results)).map((text) => text.trimEnd())).toEqual([
      'keep',
      'closed, not-applied',
    ]);
    await closed;
  });

  it('reports an unknown outcome when its connection breaks, and is opened again', async () => {
    const { call, received, connections } = await setUp({ tcpFrames, tls });
    const result = call('keep');
    await until(() => received.at(-1)!.includes('keep'));
    connections.at(-1)!.requests.from.destroy();
    expect(await result).toBe('unavailable, unknown');
    await makeBusy(call);
  });

  it('notices a network that drops everything', async () => {
    const client = { keepAliveMs: 500, keepAliveTimeoutMs: 500 };
    const { call, connections, asTimePasses } = await setUp({ tcpFrames, tls, client });
    connections.forEach(silence);
    expect(await asTimePasses(call('lost'))).toBe('unavailable, unknown');
  });

  it('pings each connection while it sends nothing, and so keeps a slow call alive, also after a GOAWAY', async () => {
    const client = { keepAliveMs: 100, keepAliveTimeoutMs: 2_000 };
    const { call, calls, received, connection, connections, timers } = await setUp({
      tcpFrames,
      tls,
      client,
    });
    const result = call('keep');
    const answerBytes = () => connections.map(({ answers }) => answers.from.bytesRead);
    for (let round = 0; round < 50; round += 1) {
      if (round === 25) connection.open!.close();
      const before = answerBytes();
      await until(
        () => answerBytes().every((bytes, index) => bytes > before[index]!),
        () => timers.advance(50),
      );
    }
    calls[0]!.send(received.at(-1)!);
    expect(await result).toBe('keep');
  });

  it('is opened again after a silent network has left a write unfinished', async () => {
    const client = { keepAliveMs: 500, keepAliveTimeoutMs: 500 };
    const server = { windowBytes: 2 ** 26 };
    const { call, connection, connections, asTimePasses } = await setUp({ tcpFrames, tls, client, server });
    for (const { requests } of connections) requests.from.pause();
    const results = Array.from({ length: 30 }, () => call('x'.repeat(1_000_000)));
    await asTimePasses(once(connection.open!, 'close'));
    expect(new Set(await Promise.all(results))).toEqual(new Set(['unavailable, unknown']));
    await makeBusy(call);
  });

  it('ends with a clear error at a message that is too large', async () => {
    const { call } = await setUp({ tcpFrames, tls });
    expect(await call('x'.repeat(requestBytesMax))).toBe('invalid-argument, unknown');
  });

  it('leaves requests with the caller while the server pauses', async () => {
    const { call, calls, server } = await setUp({ tcpFrames, tls });
    calls[0]!.pause();
    const results = Array.from({ length: 20 }, () => call('x'.repeat(500_000)));
    await until(() => server.table.heldBytes > requestBytesMax);
    await ticking.sleep(50);
    expect(server.table.heldBytes).toBeLessThan(4 * requestBytesMax);
    calls[0]!.resume();
    expect(new Set((await Promise.all(results)).map(({ length }) => length))).toEqual(new Set([500_000]));
  });

  it('drops a caller whose unread answers exceed the memory of connections', async () => {
    const { calls, server, connections } = await setUp({ tcpFrames, tls, server: { heldBytesMax: 2 ** 22 } });
    connections.at(-1)!.answers.from.pause();
    while (server.table.size > 0) calls[0]!.send(Buffer.alloc(2 ** 20));
    expect(server.table.dropped.memory).toBe(1);
    await until(() => server.frameSockets === 0);
  });

  it('is still answered after its connection was renewed, and then ends', async () => {
    const { call, calls, received, connection, server } = await setUp({ tcpFrames, tls });
    const result = call('keep');
    await until(() => received.at(-1)!.includes('keep'));
    const session = connection.open!;
    while (connection.open === session) connection.noteReset(session);
    calls[0]!.send(received.at(-1)!);
    expect([await result, await call('next')]).toEqual(['keep', 'next']);
    await until(() => session.destroyed && server.frameSockets === 0 && server.table.size === 1);
  });
});

describe.each([
  ['in plain text', false],
  ['with TLS', true],
])('one of two connections %s', (_, tls) => {
  describe.each(['requests', 'answers'] as const)(
    'that drops its %s is replaced without a keep-alive ping',
    (direction) => {
      it('if it is the frame socket', async () => {
        const { call, connections, asTimePasses, server } = await setUp({ tls });
        connections[1]![direction].begin('silence');
        expect(await asTimePasses(call('lost'))).toBe('unavailable, unknown');
        await until(
          () => connections.length === 3 && server.frameSockets === 1,
          () => makeBusy(call),
        );
      });

      it("if it is gRPC's, and the frame socket still brings its last answers", async () => {
        const { call, calls, received, connections, connection, openStream, timers, asTimePasses } =
          await setUp({ tls });
        connections[0]![direction].begin('silence');
        const [onFrames, onGrpc] = [call('keep'), openStream()('lost')];
        await until(
          () => connection.open === undefined,
          () => timers.advance(50),
        );
        calls[0]!.send(received.find((message) => message.includes('keep'))!);
        expect([await onFrames, await call('next')]).toEqual(['keep', 'next']);
        expect(await asTimePasses(onGrpc)).toBe('unavailable, unknown');
      });
    },
  );

  it('is still pinged while it is busy, after both have stalled for seconds', async () => {
    const { call, connection, connections, timers, asTimePasses } = await setUp({ tls });
    for (const { answers } of connections) answers.from.pause();
    const stalled = [connection.pingFrameSockets(), ...Array.from({ length: 50 }, () => call('stalled'))];
    await timers.advanceAsync(2_000);
    for (const { answers } of connections) answers.from.resume();
    await Promise.all(stalled);
    await makeBusy(call);
    silence(connections[1]!);
    expect(await asTimePasses(call('lost'))).toBe('unavailable, unknown');
  });

  it('is not taken for silent while the node reads no requests', async () => {
    const { call, calls, connection, asTimePasses } = await setUp({ tls });
    calls[0]!.pause();
    const results = Array.from({ length: 8 }, () => call('x'.repeat(500_000)));
    for (let round = 0; round < 5; round += 1)
      expect(await asTimePasses(connection.pingFrameSockets())).toBe(true);
    calls[0]!.resume();
    expect(new Set((await Promise.all(results)).map(({ length }) => length))).toEqual(new Set([500_000]));
  });

  it.each([
    ['a request on the frame socket', 1, 'requests'],
    ['an answer on the frame socket', 1, 'answers'],
    ["another call's answer on gRPC", 0, 'answers'],
  ] as const)('is not taken for silent while %s crosses a slow network', async (_, index, direction) => {
    const { call, openStream, connections, connection, timers } = await setUp({ tls });
    const { from } = connections[index]![direction];
    from.pause();
    const result = (index === 1 ? call : openStream())('x'.repeat(900_000));
    const checks = [];
    for (let round = 0; round < 40; round += 1) {
      await until(() => from.read(16_384) !== null);
      checks.push(connection.pingFrameSockets());
      await ticking.sleep(2);
      timers.advance(125);
    }
    from.resume();
    expect(await result).toHaveLength(900_000);
    expect(await Promise.all(checks)).not.toContain(false);
  });

  it('is not taken for silent if the node stalls between its two pongs', async () => {
    const { connections, connection, timers } = await setUp({ tls });
    const [grpc, frames] = connections.map(({ answers }) => answers.from) as [Socket, Socket];
    frames.pause();
    const check = connection.pingFrameSockets();
    await once(grpc, 'data');
    grpc.pause();
    for (let round = 0; round < 10; round += 1) await ticking.sleep(2).then(() => timers.advance(1_000));
    grpc.resume();
    await ticking.sleep(10);
    frames.resume();
    expect(await check).toBe(true);
  });
});

describe('a stream stays on gRPC, and loses no call', () => {
  it.each<[string, (socket: Socket, otherPort: number) => number | undefined]>([
    ['closes other connections', (socket) => void socket.destroy()],
    ['never answers them', () => undefined],
    ['answers them with an error page', (socket) => void socket.write('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['passes them to another node', (_, otherPort) => otherPort],
  ])('behind a proxy that %s', async (_, route) => {
    const { call, relay, server } = await startEnds();
    const other = await startServer();
    await call('first');
    const sent: Socket[] = [];
    relay.route = (socket) => (sent.push(socket), route(socket, other.port));
    while (sent.length === 0) await makeBusy(call);
    await makeBusy(call);
    expect([sent.length, server.frameSockets]).toEqual([1, 0]);
    // Only the hello with its token was sent there, and no call.
    expect(sent[0]!.bytesRead).toBeLessThanOrEqual(helloPrefix.length + 36);
  });

  it('with a node that makes no offer', async () => {
    const { call, connections } = await setUp({
      tcpFrames: false,
      client: { tcpFrames: true },
      server: { tcpFrames: false },
    });
    await makeBusy(call);
    expect(connections).toHaveLength(1);
  });

  it.each([
    ['no certificate', undefined],
    ['a certificate of another authority', makeCertificate('stranger')],
  ])('if its call has shown a client certificate, and its socket shows %s', async (_, certificate) => {
    const { call, credentials, connections, server } = await startEnds({ tls: true });
    await call('first');
    credentials.tls = () => materialOf(certificate);
    while (connections[1]?.answers.from.destroyed !== true && server.frameSockets === 0) await makeBusy(call);
    expect(server.frameSockets).toBe(0);
  });

  it("if another stream of the client's connection has a socket", async () => {
    const { openStream, connections, server } = await setUp();
    const second = openStream();
    while (connections[2]?.answers.from.readableEnded !== true) await makeBusy(second);
    expect(server.frameSockets).toBe(1);
  });
});

it('does not report "not applied" if answers were lost with the frame socket before the status came', async () => {
  const { call, calls, received, server, connections } = await setUp();
  const result = call('keep');
  await until(() => received.at(-1)!.includes('keep'));
  connections[1]!.answers.begin('silence');
  calls[0]!.send(received.at(-1)!);
  void server.close(longMs);
  await ticking.sleep(30);
  connections[1]!.requests.from.end();
  expect(await result).toBe('unavailable, unknown');
});

async function offerTo(port: number, version: string): Promise<string | undefined> {
  const session = connectHttp2(`http://127.0.0.1:${port}`).on('error', () => undefined);
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
  const stream = session.request({ ...headers, [framesHeader]: version }).on('error', () => undefined);
  const [response] = (await once(stream, 'response')) as [Record<string, string>];
  return response[framesHeader];
}

it('neither offers nor asks for version 1 of the frames, which release 0.4 speaks', async () => {
  const { port, calls } = await setUp();
  expect(await offerTo(port, '1')).toBeUndefined();
  expect(calls[0]!.metadata.get(framesHeader)).toBe('2');
});

it.each([
  ['of an open call admits one socket, and no second', false, 1],
  ['of a call that was refused admits no socket', true, 0],
])('the token %s', async (_, isRefused, admitted) => {
  const { port, calls, server } = await startServer();
  const token = await offerTo(port, '2');
  if (isRefused) calls[0]!.fail(new KvError('unauthenticated', 'no token'));
  for (let count = 0; count < 2; count += 1) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    undo.push(() => socket.destroy());
    socket.write(`${helloPrefix}${token!}`);
    await new Promise((resolve) => socket.on('data', resolve).on('close', resolve));
  }
  expect(server.frameSockets).toBe(admitted);
});

it('sends data on the gRPC call of a frame socket now and then, so that a proxy does not end it as idle', async () => {
  const { connections, timers } = await setUp({ client: { keepAliveMs: 100 } });
  // This is an HTTP/2 DATA frame of the first stream, with an empty message.
  const data = Buffer.from('0000050000000000010000000000', 'hex');
  let count = 0;
  connections[0]!.requests.from.on('data', (chunk: Buffer) => (count += Number(chunk.includes(data))));
  await until(
    () => count >= 3,
    () => timers.advance(50),
  );
});
