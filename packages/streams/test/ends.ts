/** The two ends of a stream on real sockets, with a relay between them. Their time passes only when a test advances it. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { afterEach } from '@jest/globals';
import { KvError } from '@kv/errors';
import { framed, kvErrorToTrailer } from '@kv/proto';
import { createManualClock, createManualTimers, ticking } from '@kv/testing';

import { CallStream, type StreamCall } from '../src/call-stream.adapter.js';
import { Connection } from '../src/connection.adapter.js';
import type { ServedCall } from '../src/served-method.js';
import { ServerConnections } from '../src/server-connections.adapter.js';
import { tlsMaterialOf } from '../src/tls-material.adapter.js';
import { type Certificate, makeCertificate } from './make-certificate.js';
import { startRelay } from './relay.js';

export const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const act of undo.splice(0).reverse()) await act();
});

export const path = '/a.Service/Method';
export const longMs = 600_000;
export const requestBytesMax = 2 ** 20;
const shared = { windowBytes: 2 ** 20, keepAliveMs: longMs, keepAliveTimeoutMs: longMs };
const stopping = new KvError('closed', 'the node is stopping', { outcome: 'not-applied' });
const authority = makeCertificate('authority', { isAuthority: true });
const material = materialOf(makeCertificate('either end', { issuer: authority }));
const namedMaterial = materialOf(makeCertificate('server', { issuer: authority, hostName: 'localhost' }));

export function materialOf(own?: Certificate) {
  const pem = (text?: string) => (text === undefined ? undefined : { name: 'a test', text });
  return tlsMaterialOf({ ca: pem(authority.cert), cert: pem(own?.cert), key: pem(own?.key) });
}

export async function until(holds: () => boolean, meanwhile?: () => unknown): Promise<void> {
  for (let round = 0; !holds(); round += 1) {
    if (round === 10_000) throw new Error(`this never came true: ${String(holds)}`);
    await meanwhile?.();
    await ticking.sleep(2);
  }
}

export async function startEnds({
  tls = false,
  tcpFrames = true,
  client = {},
  server = {},
  seed = 1,
  host = '127.0.0.1',
} = {}) {
  const started = await startServer({ host, tls, limits: server });
  const relay = await startRelay(started.port, seed);
  undo.push(() => relay.close());
  const caller = startClient(relay.port, { host, tls, limits: { tcpFrames, ...client } });
  return { ...started, ...caller, relay, connections: relay.connections };
}

/** The server echoes the messages in their order. It takes a moment for one that contains `slow`, and skips one with `keep`. */
export async function startServer({ host = '127.0.0.1', tls = false, limits = {} } = {}) {
  const own = host === 'localhost' ? namedMaterial : material;
  const calls: ServedCall[] = [];
  const received: Buffer[] = [];
  const open = (call: ServedCall) => {
    calls.push(call);
    let answered = Promise.resolve();
    let isDraining = false;
    return {
      onMessage(message: Buffer) {
        if (isDraining) return;
        received.push(message);
        const due = message.includes('slow') ? ticking.sleep(10) : undefined;
        if (!message.includes('keep')) answered = answered.then(() => due).then(() => call.send(message));
      },
      onEnd: () => void answered.then(() => call.end()),
      drain() {
        isDraining = true;
        return answered.then(() => call.fail(stopping));
      },
    };
  };
  const serverTimers = createManualTimers(createManualClock());
  const table = { connectionsMax: 4, handshakeMs: 5_000, idleMs: longMs, heldBytesMax: 2 ** 30 };
  const server = new ServerConnections(
    {
      methods: new Map([[path, { requestBytesMax, isStream: true, open }]]),
      tls: tls ? { material: () => own, asksForCertificate: true, acceptsPlainText: false } : undefined,
      limits: { ...shared, ...table, callsMax: 8, resetsMax: 900, costPerTurnMax: 64, ...limits },
      failureOf: (error) => ({
        status: 2,
        details: String(error),
        trailer: kvErrorToTrailer(error as KvError),
      }),
    },
    { timers: { ...serverTimers, nextTurn: (callback) => void setImmediate(callback) } },
  );
  const listener = server.createServer();
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  undo.push(
    () => server.close(0),
    () => listener.close(),
  );
  return { server, serverTimers, calls, received, port: (listener.address() as AddressInfo).port };
}

/** Each call ends as its answer, or as the code and outcome of its failure. */
export function startClient(port: number, { host = '127.0.0.1', tls = false, limits = {} }) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const credentials = { tls: tls ? () => material : undefined };
  const all = { ...shared, softTimeoutMs: longMs, attemptMs: longMs, ...limits };
  const connection = new Connection({ host, port }, all, { timers, credentials });
  undo.push(() => connection.close());
  const sent: StreamCall[] = [];
  const answers: string[] = [];
  const openStream = () => {
    const pauses = { firstMs: 0, lastMs: 0 };
    const sizes = { messageBytesMax: 2 ** 21, ids: 2 ** 32, unsentBytesMax: Infinity };
    const options = { ...sizes, path, connectTimeoutMs: longMs, pauses };
    const calls = new CallStream<StreamCall & { end(text: string): void }>(
      connection,
      options,
      { clock, timers },
      (message) => {
        answers.push(textOf(message));
        const call = calls.get(message.readUInt32BE(0))!;
        calls.forget(call);
        call.end(textOf(message));
      },
    );
    return (text: string) =>
      new Promise<string>((end) => {
        const leave = () => {
          const message = Buffer.from(`....${text}`, 'latin1');
          message.writeUInt32BE(call.id);
          sent.push(call);
          return framed(message);
        };
        const fail = ({ code, outcome }: KvError) => end(`${code}, ${outcome}`);
        const call = { id: 0, stream: undefined, deadlineAtMs: Infinity, end, leave, fail };
        calls.add(call);
        calls.send(call);
      });
  };
  /** Lets the caller's time run until the promise has resolved. */
  const asTimePasses = async <T>(promise: Promise<T>): Promise<T> => {
    let isOver = false;
    void promise.then(() => (isOver = true));
    await until(
      () => isOver,
      () => timers.advance(50),
    );
    return promise;
  };
  return {
    connection,
    credentials,
    clock,
    timers,
    asTimePasses,
    sent,
    answers,
    openStream,
    call: openStream(),
  };
}

export function textOf(message: Buffer): string {
  return message.toString('latin1', 4);
}
