import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { afterEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { framed, kvErrorToTrailer } from '@kv/proto';

import { CallStream, type StreamCall } from './call-stream.adapter.js';
import { Connection } from './connection.adapter.js';
import { changeOverMessages, framesHeader, helloPrefix } from './frame-socket.js';
import type { ServedCall } from './served-method.js';
import { ServerConnections } from './server-connections.adapter.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const act of undo.splice(0).reverse()) await act();
});

const path = '/a.Service/Method';
const longMs = 60_000;
const requestBytesMax = 2 ** 20;
const shared = { windowBytes: 2 ** 20, keepAliveMs: longMs, keepAliveTimeoutMs: longMs };
const clock = { monotonicMs: () => performance.now() };
const timers = {
  after(delayMs: number, callback: () => void) {
    const timer = setTimeout(callback, delayMs).unref();
    return () => clearTimeout(timer);
  },
  nextTurn: (callback: () => void) => void setImmediate(callback),
};
const stopping = new KvError('closed', 'the node is stopping', { outcome: 'not-applied' });

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await sleep(2);
}

async function listening(server: ReturnType<typeof createServer>): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  undo.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** A server that echoes each message, except those that contain `keep`. */
async function startServer(limits = {}) {
  const calls: ServedCall[] = [];
  const received: Buffer[] = [];
  const open = (call: ServedCall) => {
    calls.push(call);
    const onMessage = (message: Buffer) => {
      received.push(message);
      if (!message.includes('keep')) call.send(message);
    };
    return {
      onMessage,
      onEnd: () => call.end(),
      drain: () => Promise.resolve(stopping).then((error) => call.fail(error)),
    };
  };
  const table = { connectionsMax: 2, handshakeMs: longMs, idleMs: longMs, heldBytesMax: 2 ** 30 };
  const server = new ServerConnections(
    {
      methods: new Map([[path, { requestBytesMax, isStream: true, open }]]),
      limits: { ...shared, ...table, callsMax: 8, resetsMax: 900, costPerTurnMax: 64, ...limits },
      failureOf: (error) => ({
        status: 2,
        details: String(error),
        trailer: kvErrorToTrailer(error as KvError),
      }),
    },
    { timers },
  );
  undo.push(() => server.close(0));
  return { server, calls, received, port: await listening(server.createServer()) };
}

/** A TCP proxy. `onFrames` decides about the connections after the first, and by default they are passed on too. */
async function startProxy(port: number, onFrames?: (inner: Socket, pass: (port: number) => void) => void) {
  const pairs: { inner: Socket; outer: Socket }[] = [];
  const proxy = createServer({ allowHalfOpen: true, noDelay: true }, (inner) => {
    undo.push(() => inner.on('error', () => undefined).destroy());
    const pass = (to: number): void => {
      const outer = connect({ port: to, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
      undo.push(() => outer.destroy());
      inner.on('error', () => outer.destroy()).pipe(outer);
      outer.on('error', () => inner.destroy()).pipe(inner);
      pairs.push({ inner, outer });
    };
    if (pairs.length === 0 || onFrames === undefined) pass(port);
    else onFrames(inner, pass);
  });
  return { pairs, port: await listening(proxy) };
}

/** Each call ends as its answer, or as the code and outcome of its failure. */
function startClient(port: number, limits = {}) {
  const all = { ...shared, softTimeoutMs: longMs, attemptMs: longMs, ...limits };
  const connection = new Connection({ host: '127.0.0.1', port }, all, { timers });
  undo.push(() => connection.close());
  const openStream = () => {
    const pauses = { firstMs: 0, lastMs: 0 };
    const sizes = { messageBytesMax: 2 ** 21, ids: 2 ** 32, unsentBytesMax: Infinity };
    const options = { ...sizes, path, connectTimeoutMs: longMs, pauses };
    const calls = new CallStream<StreamCall & { end(text: string): void }>(
      connection,
      options,
      { clock, timers },
      (message) => {
        const call = calls.get(message.readUInt32BE(0))!;
        calls.forget(call);
        call.end(message.toString('latin1', 4));
      },
    );
    return (text: string) =>
      new Promise<string>((end) => {
        const leave = () => {
          const message = Buffer.from(`....${text}`, 'latin1');
          message.writeUInt32BE(call.id);
          return framed(message);
        };
        const fail = ({ code, outcome }: KvError) => end(`${code}, ${outcome}`);
        const call = { id: 0, stream: undefined, deadlineAtMs: Infinity, end, leave, fail };
        calls.add(call);
        calls.send(call);
      });
  };
  return { connection, openStream, call: openStream() };
}

async function makeBusy(call: (text: string) => Promise<string>): Promise<void> {
  for (let count = 0; count < 2 * changeOverMessages; count += 1)
    expect(await call(`${count}`)).toBe(`${count}`);
}

/** Returns a client whose stream is busy, and has changed over if `tcpFrames` is on. */
async function setUp({ tcpFrames = true, client = {}, server = {} } = {}) {
  const started = await startServer(server);
  const proxy = await startProxy(started.port);
  const caller = startClient(proxy.port, { tcpFrames, ...client });
  await makeBusy(caller.call);
  if (tcpFrames) while ((proxy.pairs[1]?.outer.bytesRead ?? 0) < 10) await caller.call('more');
  return { ...started, ...caller, pairs: proxy.pairs };
}

describe.each([
  ['gRPC', false],
  ['a frame socket', true],
])('a stream on %s', (_, tcpFrames) => {
  it('carries small and large messages in order, and counts as one connection', async () => {
    const { call, received, server, pairs } = await setUp({ tcpFrames });
    const texts = Array.from({ length: 300 }, (_, index) =>
      `${index}`.padEnd(index % 50 === 0 ? 700_000 : 9),
    );
    expect(await Promise.all(texts.map(call))).toEqual(texts);
    expect(received.slice(-300).map((message) => parseInt(message.toString('latin1', 4, 9)))).toEqual([
      ...texts.keys(),
    ]);
    expect([server.table.size, server.frameSockets]).toEqual([1, Number(tcpFrames)]);
    expect(pairs[0]!.outer.bytesRead < 100_000).toBe(tcpFrames);
  });

  it('delivers every answer of a node that stops, and reports the rest as not applied', async () => {
    const { call, calls, received, server, pairs } = await setUp({ tcpFrames });
    const results = [call('keep'.padEnd(900_000)), call('keep, but never begin')];
    await until(() => received.at(-1)!.includes('never'));
    // The status overtakes the last answer.
    pairs[1]?.outer.pause();
    calls[0]!.send(received.at(-2)!);
    const closed = server.close(longMs);
    await sleep(30);
    pairs[1]?.outer.resume();
    expect((await Promise.all(results)).map((text) => text.trimEnd())).toEqual([
      'keep',
      'closed, not-applied',
    ]);
    await closed;
  });

  it('reports an unknown outcome when its connection breaks, and is opened again', async () => {
    const { call, received, pairs } = await setUp({ tcpFrames });
    const result = call('keep');
    await until(() => received.at(-1)!.includes('keep'));
    pairs.at(-1)!.inner.destroy();
    expect(await result).toBe('unavailable, unknown');
    await makeBusy(call);
  });

  it('notices a network that drops everything', async () => {
    const { call, pairs } = await setUp({ tcpFrames, client: { keepAliveMs: 10, keepAliveTimeoutMs: 500 } });
    pairs.at(-1)!.inner.unpipe();
    expect(await call('lost')).toBe('unavailable, unknown');
  });

  it('keeps a slow call alive while pings are answered', async () => {
    const { call, calls, received } = await setUp({
      tcpFrames,
      client: { keepAliveMs: 5, keepAliveTimeoutMs: 500 },
    });
    const result = call('keep');
    await sleep(600);
    calls[0]!.send(received.at(-1)!);
    expect(await result).toBe('keep');
  });

  it('ends with a clear error at a message that is too large', async () => {
    const { call } = await setUp({ tcpFrames });
    expect(await call('x'.repeat(requestBytesMax))).toBe('invalid-argument, unknown');
  });

  it('leaves requests with the caller while the server pauses', async () => {
    const { call, calls, server } = await setUp({ tcpFrames });
    calls[0]!.pause();
    const results = Array.from({ length: 20 }, () => call('x'.repeat(500_000)));
    await until(() => server.table.heldBytes > requestBytesMax);
    await sleep(50);
    expect(server.table.heldBytes).toBeLessThan(4 * requestBytesMax);
    calls[0]!.resume();
    expect(new Set((await Promise.all(results)).map(({ length }) => length))).toEqual(new Set([500_000]));
  });

  it('drops a caller whose unread answers exceed the memory of connections', async () => {
    const { calls, server, pairs } = await setUp({ tcpFrames, server: { heldBytesMax: 2 ** 22 } });
    pairs.at(-1)!.outer.pause();
    while (server.table.size > 0) calls[0]!.send(Buffer.alloc(2 ** 20));
    expect(server.table.dropped.memory).toBe(1);
    await until(() => server.frameSockets === 0);
  });

  it('is still answered after its connection was renewed, and then ends', async () => {
    const { call, calls, received, connection, server } = await setUp({ tcpFrames });
    const result = call('keep');
    await until(() => received.at(-1)!.includes('keep'));
    const session = connection.open!;
    while (connection.open === session) connection.noteReset(session);
    calls[0]!.send(received.at(-1)!);
    expect([await result, await call('next')]).toEqual(['keep', 'next']);
    await until(() => session.destroyed && server.frameSockets === 0 && server.table.size === 1);
  });
});

describe('a stream stays on gRPC, and loses no call', () => {
  it.each<[string, (inner: Socket, pass: (port: number) => void) => unknown]>([
    ['closes other connections', (inner) => inner.destroy()],
    ['never answers them', () => undefined],
    ['answers them with an error page', (inner) => inner.write('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['passes them to another node', async (_, pass) => pass((await startServer()).port)],
  ])('behind a proxy that %s', async (_, onFrames) => {
    const { port, server } = await startServer();
    const sent: Socket[] = [];
    const proxy = await startProxy(port, (inner, pass) => void (sent.push(inner), onFrames(inner, pass)));
    const { call } = startClient(proxy.port);
    while (sent.length === 0) await makeBusy(call);
    await makeBusy(call);
    expect([sent.length, server.frameSockets]).toEqual([1, 0]);
    // Only the hello with its token was sent there, and no call.
    expect(sent[0]!.bytesRead).toBeLessThanOrEqual(helloPrefix.length + 36);
  });

  it('with a node that makes no offer', async () => {
    const { call, pairs } = await setUp({
      tcpFrames: false,
      client: { tcpFrames: true },
      server: { tcpFrames: false },
    });
    await makeBusy(call);
    expect(pairs).toHaveLength(1);
  });

  it("if another stream of the client's connection has a socket", async () => {
    const { openStream, pairs, server } = await setUp();
    const second = openStream();
    while (pairs[2]?.outer.readableEnded !== true) await makeBusy(second);
    expect(server.frameSockets).toBe(1);
  });
});

it('does not report "not applied" if answers were lost with the frame socket before the status came', async () => {
  const { call, calls, received, server, pairs } = await setUp();
  const result = call('keep');
  await until(() => received.at(-1)!.includes('keep'));
  pairs[1]!.outer.unpipe();
  calls[0]!.send(received.at(-1)!);
  void server.close(longMs);
  await sleep(30);
  pairs[1]!.inner.end();
  expect(await result).toBe('unavailable, unknown');
});

it.each([
  ['of an open call admits one socket, and no second', false, 1],
  ['of a call that was refused admits no socket', true, 0],
])('the token %s', async (_, isRefused, admitted) => {
  const { port, calls, server } = await startServer();
  const session = connectHttp2(`http://127.0.0.1:${port}`).on('error', () => undefined);
  const headers = {
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    [framesHeader]: '1',
  };
  const [offer] = (await once(
    session.request(headers).on('error', () => undefined),
    'response',
  )) as [Record<string, string>];
  if (isRefused) calls[0]!.fail(new KvError('unauthenticated', 'no token'));
  for (let count = 0; count < 2; count += 1) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    undo.push(() => socket.destroy());
    socket.write(`${helloPrefix}${offer[framesHeader]!}`);
    await new Promise((resolve) => socket.on('data', resolve).on('close', resolve));
  }
  expect(server.frameSockets).toBe(admitted);
});

it('sends data on the gRPC call of a busy frame socket now and then, so that a proxy does not end it as idle', async () => {
  const { call, pairs } = await setUp({ client: { keepAliveMs: 5 } });
  // This is an HTTP/2 DATA frame of the first stream, with an empty message.
  const data = Buffer.from('0000050000000000010000000000', 'hex');
  let count = 0;
  pairs[0]!.inner.on('data', (chunk) => (count += Number(chunk.includes(data))));
  while (count < 2) expect(await call('busy')).toBe('busy');
});
