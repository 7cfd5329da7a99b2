import { once } from 'node:events';
import { createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, createServer, type Socket } from 'node:net';

import { afterEach, describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { Connection } from './connection.adapter.js';

const undo: (() => void)[] = [];
afterEach(() => {
  for (const act of undo.splice(0).reverse()) act();
});

const limits = {
  windowBytes: 1_000_000,
  softTimeoutMs: 1_000,
  attemptMs: 5_000,
  keepAliveMs: 1_000_000,
  keepAliveTimeoutMs: 5_000,
};
const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** Connects to a server that leaves each connection unanswered until the test serves it. */
async function connectToBusyServer(changed: { oldestAttemptMs?: number } = { oldestAttemptMs: 60_000 }) {
  const http2 = createHttp2Server().on('session', (session) => session.on('error', () => undefined));
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const timers = createManualTimers(createManualClock());
  const { port } = server.address() as AddressInfo;
  const connection = new Connection({ host: '127.0.0.1', port }, { ...limits, ...changed }, { timers });
  undo.push(
    () => server.close(),
    () => connection.close(),
  );

  /** Begins an attempt, and returns the server's end of it. */
  async function attempt(): Promise<Socket> {
    void connection.connected({ timeoutMs: 1_000 }).catch(() => undefined);
    const [socket] = (await once(server, 'connection')) as [Socket];
    undo.push(() => socket.destroy());
    // The caller learns in the same turn or the next that TCP has connected.
    await nextTurn();
    await nextTurn();
    return socket.on('error', () => undefined);
  }
  async function attemptInVain(): Promise<Socket> {
    const socket = await attempt();
    timers.advance(limits.attemptMs);
    return socket;
  }
  async function serve(socket: Socket): Promise<number | undefined> {
    http2.emit('connection', socket);
    while (connection.open === undefined) await nextTurn();
    return connection.open.socket.localPort;
  }
  return { connection, timers, attempt, attemptInVain, serve };
}

const closed = (socket: Socket) => once(socket.resume(), 'close');

describe('the oldest attempt to connect', () => {
  it('becomes the connection if the server answers it, and the current attempt is given up', async () => {
    const { attempt, attemptInVain, serve } = await connectToBusyServer();
    const oldest = await attemptInVain();
    const current = await attempt();
    expect(await serve(oldest)).toBe(oldest.remotePort);
    await closed(current);
  });

  it('is the only one that outlasts its time', async () => {
    const { attemptInVain, serve } = await connectToBusyServer();
    const oldest = await attemptInVain();
    await closed(await attemptInVain());
    expect(await serve(oldest)).toBe(oldest.remotePort);
  });

  it('holds up no later attempt, and is given up when one succeeds', async () => {
    const { attempt, attemptInVain, serve } = await connectToBusyServer();
    const oldest = await attemptInVain();
    const later = await attempt();
    expect(await serve(later)).toBe(later.remotePort);
    await closed(oldest);
  });

  it.each(['its own time is up', 'the connection is closed'])('ends when %s', async (when) => {
    const { connection, timers, attemptInVain } = await connectToBusyServer();
    const oldest = await attemptInVain();
    if (when === 'its own time is up') timers.advance(60_000);
    else connection.close();
    await expect(closed(oldest)).resolves.toBeDefined();
  });

  it('is not kept without its limit, as between members', async () => {
    const { attemptInVain } = await connectToBusyServer({});
    await expect(closed(await attemptInVain())).resolves.toBeDefined();
  });
});
