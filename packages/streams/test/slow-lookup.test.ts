/** Connections to a host name whose lookup ends when the test says so. */
import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';

import { describe, expect, it, jest } from '@jest/globals';

import { CallStream } from '../src/call-stream.adapter.js';
import { longMs, path, startClient, startEnds, undo, until } from './ends.js';

const host = 'localhost';
const limits = { softTimeoutMs: 1_000, attemptMs: 5_000 };
const patient = { timeoutMs: longMs };

/** Returns a function for each lookup that has begun, which ends it. */
function holdLookups(): ((error?: Error) => void)[] {
  const { lookup } = dns;
  const lookups: ((error?: Error) => void)[] = [];
  const held = (_: string, options: dns.LookupOptions, done: (error: Error | null) => void): void => {
    lookups.push((error) => (error === undefined ? lookup('127.0.0.1', options, done) : done(error)));
  };
  const spy = jest.spyOn(dns, 'lookup').mockImplementation(held as typeof lookup);
  undo.push(() => spy.mockRestore());
  return lookups;
}

/** The server accepts connections, and says nothing. */
async function startMuteEnds() {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  undo.push(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { ...startClient(port, { host, limits }), sockets, lookups: holdLookups() };
}

describe.each([false, true])('a connection with a slow lookup (TLS: %s)', (tls) => {
  it('names the lookup in its error, and opens when the lookup ends', async () => {
    const { connection, timers } = await startEnds({ host, tls, client: limits });
    const lookups = holdLookups();
    const failure = connection.connected(patient).catch((error: unknown) => error);
    timers.advance(1_000);
    expect(await failure).toMatchObject({
      outcome: 'not-applied',
      message: expect.stringContaining('DNS lookup'),
    });
    timers.advance(28_999);
    lookups[0]!();
    await until(() => connection.open !== undefined);
    expect(lookups).toHaveLength(1);
  });

  it('waits for it when it connects ahead, and needs no lookup for a frame socket', async () => {
    const { connection, timers, call, server } = await startEnds({ host, tls, client: limits });
    const lookups = holdLookups();
    const ahead = connection.connectAhead();
    timers.advance(5_050);
    lookups[0]!();
    await ahead;
    expect(connection.open).toBeDefined();
    await until(
      () => server.frameSockets === 1,
      () => call('more'),
    );
    expect(lookups).toHaveLength(1);
  });
});

it('gives up a lookup after 30 seconds, and ignores its late answer', async () => {
  const { connection, timers, lookups, sockets } = await startMuteEnds();
  const ahead = connection.connectAhead();
  timers.advance(30_000);
  await ahead;
  const failure = connection.connected(patient).catch((error: unknown) => error);
  expect(lookups).toHaveLength(2);
  lookups[0]!();
  timers.advance(1_000);
  expect(await failure).toMatchObject({ message: expect.stringContaining('DNS lookup') });
  expect(sockets).toHaveLength(0);
});

it('names the lookup for a call whose deadline passes during it', async () => {
  const { connection, clock, timers } = await startMuteEnds();
  const sizes = { messageBytesMax: 1_000, ids: 2, unsentBytesMax: Infinity };
  const options = { ...sizes, path, connectTimeoutMs: longMs, pauses: { firstMs: 0, lastMs: 0 } };
  const stream = new CallStream(connection, options, { clock, timers }, () => undefined);
  const fail = jest.fn();
  const deadlineAtMs = clock.monotonicMs() + 500;
  const call = { id: 0, stream: undefined, deadlineAtMs, leave: () => undefined, fail };
  stream.add(call);
  stream.send(call);
  timers.advance(999);
  expect(fail.mock.calls).toMatchObject([
    [{ code: 'timeout', message: expect.stringContaining('DNS lookup') }],
  ]);
});

it('names a lookup that fails', async () => {
  const { connection, lookups } = await startMuteEnds();
  const connected = connection.connected(patient);
  lookups[0]!(Object.assign(new Error('EAI_AGAIN'), { code: 'EAI_AGAIN', syscall: 'getaddrinfo' }));
  await expect(connected).rejects.toThrow('the DNS lookup of its name failed: EAI_AGAIN');
});

it.each([0, 5_050])('gives a mute host only the usual times after a lookup of %i ms', async (lookupMs) => {
  const { connection, timers, lookups, sockets } = await startMuteEnds();
  const ahead = connection.connectAhead();
  timers.advance(lookupMs);
  lookups[0]!();
  await until(() => sockets.length === 1);
  timers.advance(1_000);
  await ahead;
  await expect(connection.connected(patient)).rejects.toThrow(/cannot be reached$/);
  timers.advance(4_000);
  await until(() => sockets[0]!.destroyed);
});
