import dns from 'node:dns';
import { once } from 'node:events';
import { constants, createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, isIP, type Server, type Socket } from 'node:net';

import { afterEach, describe, expect, it } from '@jest/globals';
import { ticking } from '@kv/testing';

import { Connection, type ConnectionLimits } from './connection.adapter.js';

const undo: (() => void)[] = [];
afterEach(() => {
  for (const act of undo.splice(0).reverse()) act();
});

const { timers, sleep: pause } = ticking;

const limits: ConnectionLimits = {
  windowBytes: 1_000_000,
  softTimeoutMs: 5_000,
  attemptMs: 10_000,
  keepAliveMs: 5_000,
  keepAliveTimeoutMs: 5_000,
};
/** macOS has only one IPv4 loopback address, and a container on Linux may have no IPv6. */
const secondLoopback = process.platform === 'linux' ? '127.0.0.2' : '::1';
const patient = { timeoutMs: 5_000 };

async function listening(server: Server, port = 0, host = '127.0.0.1'): Promise<number> {
  server.listen(port, host);
  await once(server, 'listening');
  undo.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function serve(port = 0, host = '127.0.0.1') {
  const server = createServer();
  const sessions: ServerHttp2Session[] = [];
  server.on('stream', (stream) => stream.on('error', () => undefined));
  server.on('session', (session) => {
    session.on('error', () => undefined);
    sessions.push(session);
    undo.push(() => session.destroy());
  });
  return { port: await listening(server, port, host), sessions, server };
}

/** Accepts connections and says `greeting`, then nothing. */
async function mute(greeting: Buffer) {
  const sockets: Socket[] = [];
  const server = createTcpServer((socket) => {
    sockets.push(socket.on('error', () => undefined).resume());
    socket.write(greeting);
  });
  const port = await listening(server);
  undo.push(() => sockets.forEach((socket) => socket.destroy()));
  return { port, sockets };
}

/** An empty SETTINGS frame. */
const settings = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);

function connectionTo(port: number, changed: Partial<ConnectionLimits> = {}, host = '127.0.0.1'): Connection {
  const connection = new Connection({ host, port }, { ...limits, ...changed }, { timers });
  undo.push(() => connection.close());
  return connection;
}

async function freePort(): Promise<number> {
  const server = createTcpServer();
  const port = await listening(server);
  server.close();
  await once(server, 'close');
  return port;
}

describe('a connection', () => {
  it('is opened on first use, and shared by all callers', async () => {
    const { port, sessions } = await serve();
    const connection = connectionTo(port);
    expect(connection.open).toBeUndefined();
    const [one, other] = await Promise.all([connection.connected(patient), connection.connected(patient)]);
    expect(one).toBe(other);
    expect(connection.open).toBe(one);
    expect(await connection.connected(patient)).toBe(one);
    expect(sessions).toHaveLength(1);
  });

  it('accepts a host name, and an IPv6 address with a zone', async () => {
    const { port } = await serve();
    expect(await connectionTo(port, {}, 'localhost').connected(patient)).toBeDefined();
    // No such zone: what matters is that it is a failure like any other.
    await expect(connectionTo(port, {}, 'fe80::1%none').connected(patient)).rejects.toMatchObject({
      code: 'unavailable',
      outcome: 'not-applied',
    });
  });

  it('fails as not-applied if nobody listens, and dials again on the next call', async () => {
    const port = await freePort();
    const connection = connectionTo(port);
    const refused = { code: 'unavailable', outcome: 'not-applied' };
    await expect(connection.connected(patient)).rejects.toMatchObject(refused);
    await expect(connection.connected(patient)).rejects.toThrow('ECONNREFUSED');
    await serve(port);
    expect(await connection.connected(patient)).toBeDefined();
  });

  it('names the failure of each address of a host name', async () => {
    const port = await freePort();
    const { lookup } = dns;
    undo.push(() => (dns.lookup = lookup));
    const addresses = ['127.0.0.1', secondLoopback].map((address) => ({ address, family: isIP(address) }));
    dns.lookup = ((_name, _options, done) => done(null, addresses as never, 4)) as typeof lookup;
    await expect(connectionTo(port, {}, 'peer.test').connected(patient)).rejects.toThrow(
      `cannot be reached: connect ECONNREFUSED 127.0.0.1:${port}, connect ECONNREFUSED ${secondLoopback}:${port}`,
    );
  });

  it('redials in the background with redialPauses, and fails callers at once meanwhile', async () => {
    const port = await freePort();
    const connection = connectionTo(port, { redialPauses: { firstMs: 30, lastMs: 60 } });
    await expect(connection.connected(patient)).rejects.toThrow('ECONNREFUSED');
    const { sessions } = await serve(port);
    await expect(connection.connected(patient)).rejects.toThrow('cannot be reached');
    while (connection.open === undefined) await pause(2);
    expect(sessions).toHaveLength(1);
  });

  it('is made again after it was lost', async () => {
    const { port, sessions } = await serve();
    const connection = connectionTo(port);
    const first = await connection.connected(patient);
    sessions[0]!.destroy();
    await once(first, 'close');
    expect(connection.open).toBeUndefined();
    expect(await connection.connected(patient)).not.toBe(first);
  });

  it('is replaced after a GOAWAY, while its streams go on', async () => {
    const { port, sessions, server } = await serve();
    const connection = connectionTo(port);
    const first = await connection.connected(patient);
    const stream = first.request({ ':method': 'POST', ':path': '/' }, { endStream: false });
    stream.on('error', () => undefined);
    await once(server, 'stream');
    sessions[0]!.goaway();
    await once(first, 'goaway');
    expect(connection.open).toBeUndefined();
    const second = await connection.connected(patient);
    expect(second).not.toBe(first);
    expect(first.destroyed).toBe(false);
    connection.close();
    await pause(5);
    expect([first.destroyed, second.destroyed]).toEqual([true, true]);
  });

  it('fails callers after softTimeoutMs if the peer accepts and is silent, and keeps the attempt', async () => {
    const { port, sockets } = await mute(Buffer.alloc(0));
    const connection = connectionTo(port, { softTimeoutMs: 30 });
    await expect(connection.connected(patient)).rejects.toMatchObject({ outcome: 'not-applied' });
    await expect(connection.connected(patient)).rejects.toMatchObject({ outcome: 'not-applied' });
    expect(sockets).toHaveLength(1);
    sockets[0]!.write(settings);
    while (connection.open === undefined) await pause(2);
  });

  it('gives up an unanswered attempt after attemptMs, which can be lowered', async () => {
    const { port, sockets } = await mute(Buffer.alloc(0));
    const connection = connectionTo(port, { softTimeoutMs: 10, attemptMs: 600_000 });
    connection.limitAttempts(30);
    await expect(connection.connected(patient)).rejects.toMatchObject({ outcome: 'not-applied' });
    while (!sockets[0]!.destroyed) await pause(2);
    await expect(connection.connected(patient)).rejects.toMatchObject({ outcome: 'not-applied' });
    expect(sockets).toHaveLength(2);
  });

  it('is closed if the peer answers no keep-alive ping', async () => {
    const { port } = await mute(settings);
    const connection = connectionTo(port, { keepAliveMs: 10, keepAliveTimeoutMs: 30 });
    const session = await connection.connected(patient);
    await once(session, 'close');
    expect(connection.open).toBeUndefined();
  });

  it('sends no keep-alive ping while it is unused, with restsWhileUnused', async () => {
    const { port, sessions } = await serve();
    const connection = connectionTo(port, { keepAliveMs: 1, restsWhileUnused: true });
    await connection.connected(patient);
    let pings = 0;
    sessions[0]!.on('ping', () => (pings += 1));
    await pause(30);
    expect(pings).toBeLessThanOrEqual(1);
    connection.noteUse();
    await once(sessions[0]!, 'ping');
  });

  it('stays open while the peer answers keep-alive pings', async () => {
    const { port } = await serve();
    const connection = connectionTo(port, { keepAliveMs: 1, keepAliveTimeoutMs: 4_000 });
    const session = await connection.connected(patient);
    for (let pings = 0; pings < 5; pings += 1) await new Promise((resolve) => session.ping(resolve));
    await pause(30);
    expect(connection.open).toBe(session);
  });

  it('finds a peer that comes back under another address of its name, though the old one keeps silent', async () => {
    const { port } = await mute(settings);
    const elsewhere = await serve(port, secondLoopback);
    const { lookup } = dns;
    undo.push(() => (dns.lookup = lookup));
    let address = '127.0.0.1';
    dns.lookup = ((_name, _options, done) =>
      done(null, [{ address, family: isIP(address) }] as never, isIP(address))) as typeof lookup;
    const connection = connectionTo(port, { softTimeoutMs: 30 }, 'peer.test');
    const silent = await connection.connected(patient);
    address = secondLoopback;
    connection.ping();
    while (connection.open !== undefined) await pause(2);
    expect(await connection.connected(patient)).not.toBe(silent);
    expect(elsewhere.sessions).toHaveLength(1);
  });

  it('stays open after an unanswered call if the peer answers the ping', async () => {
    const { port } = await serve();
    const connection = connectionTo(port, { softTimeoutMs: 1_000 });
    const session = await connection.connected(patient);
    connection.ping();
    await pause(1_100);
    expect(connection.open).toBe(session);
  });

  it('fails waiting and later callers with `closed` once it is closed', async () => {
    const { port } = await mute(Buffer.alloc(0));
    const connection = connectionTo(port);
    const waiting = connection.connected(patient);
    connection.close();
    const closed = { code: 'closed', outcome: 'not-applied' };
    await expect(waiting).rejects.toMatchObject(closed);
    await expect(connection.connected(patient)).rejects.toMatchObject(closed);
  });

  it('is closed without harm as soon as the other end leaves a stream on which much is unsent', async () => {
    const { port, server } = await serve();
    const others: ServerHttp2Stream[] = [];
    server.on('stream', (other: ServerHttp2Stream) => {
      other.respond({ ':status': 200, 'content-type': 'application/grpc' });
      other.once('data', () => timers.after(30, () => other.pause()));
      others.push(other);
      if (others.length === 2) others[0]!.close();
    });
    const connection = connectionTo(port);
    const session = await connection.connected(patient);
    const open = () => {
      const stream = session.request({ ':method': 'POST', ':path': '/' }, { endStream: false });
      return stream.on('error', () => undefined).resume();
    };
    // A message stream may end this way.
    const stream = open().on('end', () => stream.close(constants.NGHTTP2_CANCEL));
    stream.write(Buffer.alloc(10));
    await pause(60);
    for (let count = 0; count < 3; count += 1) stream.write(Buffer.alloc(100_000));
    open().write(Buffer.alloc(100));
    await once(stream, 'close');
    connection.close();
    // Node itself failed when the other end's reset came in.
    await pause(30);
    expect(session.destroyed).toBe(true);
  });
});

describe('the machine behind a connection', () => {
  const answerOf = (connection: Connection) =>
    new Promise<void>((resolve) => connection.tryToConnect(resolve));

  it('has a count of arrivals once it was reached, which changes when it sends', async () => {
    const connection = connectionTo((await serve()).port);
    expect(connection.arrivals).toBeUndefined();
    const session = await connection.connected(patient);
    const before = connection.arrivals;
    await new Promise((resolve) => session.ping(resolve));
    expect(connection.arrivals).toBeGreaterThan(before!);
  });

  it('answers a further connection while its server listens, and after that has ended', async () => {
    const { port, server, sessions } = await serve();
    const connection = connectionTo(port);
    const session = await connection.connected(patient);
    await answerOf(connection);
    expect(connection.open).toBe(session);
    server.close();
    sessions[0]!.destroy();
    await once(session, 'close');
    expect(connection.arrivals).toBeDefined();
    await answerOf(connection);
  });
});
