import { once } from 'node:events';
import { createServer, type Http2Session, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, Socket } from 'node:net';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { encodeFramed, framed, Operation, SessionResponse, StatusResponse } from '@kv/proto';
import { createManualClock, createManualTimers } from '@kv/testing';

import { sideCheckMs } from '../limits/slow-lines.js';
import type { TimePorts } from '../ports.js';
import { grpcTransport } from './grpc-transport.adapter.js';
import type { ClientConnection } from './transport.js';

const ignore = (): void => undefined;
const sink = { onResult: ignore, onResultsEnd: ignore, onFailure: ignore };

async function withServer(
  serve: (stream: ServerHttp2Stream, path: string) => void,
  use: (connection: ClientConnection) => Promise<void>,
  ports: Partial<TimePorts> = {},
) {
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', ignore).respond({ ':status': 200, 'content-type': 'application/grpc+proto' });
    serve(stream.resume(), headers[':path']!);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connection = grpcTransport({}, ports).connect(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  try {
    await use(connection);
  } finally {
    connection.close();
    server.close();
  }
}

it('reports a large answer before it is complete, and then each part up to the last', async () => {
  const answer = SessionResponse.fromPartial({ results: [{ get: { value: Buffer.alloc(2 ** 23) } }] });
  const frame = framed(SessionResponse.encode(answer).finish());
  const messageBytes = frame.length - 5;
  let sendRest = ignore;
  const serve = (stream: ServerHttp2Stream) => {
    stream.write(frame.subarray(0, 1_000));
    sendRest = () => stream.end(frame.subarray(1_000));
  };
  await withServer(serve, async (connection) => {
    const parts: number[][] = [];
    connection.onAnswerPart!((...part) => parts.push(part));
    const ended = new Promise((onFailure) =>
      connection.exchange([Operation.create()], { ...sink, onFailure }),
    );
    await new Promise<void>((resolve) => connection.onLargeAnswer!(resolve));
    expect(parts).toEqual([[messageBytes, 995]]);
    expect(connection.receivedBytes).toBeGreaterThan(0);
    sendRest();
    await ended;
    expect(parts.length).toBeGreaterThan(2);
    expect(parts.at(-1)).toEqual([messageBytes, messageBytes]);
  });
});

describe('a check behind a batch', () => {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  afterEach(() => void jest.restoreAllMocks());

  /** Runs a test against a server that answers checks on every connection but the first. */
  function withSilentFirstConnection(test: (tools: Tools) => Promise<void>) {
    let batches: ServerHttp2Stream | undefined;
    let onFirst = ignore;
    let onSecond: (session: Http2Session) => void = ignore;
    const secondSession = new Promise<Http2Session>((resolve) => (onSecond = resolve));
    const serve = (stream: ServerHttp2Stream) => {
      batches ??= stream;
      if (stream.session === batches.session) stream.on('data', () => onFirst());
      else {
        onSecond(stream.session!);
        stream.end(encodeFramed(StatusResponse, StatusResponse.create({ serverTime: 7 })));
      }
    };
    const use = async (connection: ClientConnection) => {
      const arrival = () => new Promise<void>((resolve) => (onFirst = resolve));
      const send: Tools['send'] = async (bytes, result) => {
        const operation = Operation.create({ put: { value: Buffer.alloc(bytes) } });
        const answered = new Promise((onResult) => connection.exchange([operation], { ...sink, onResult }));
        await arrival();
        if (result === undefined) return;
        const response = SessionResponse.fromPartial({ results: [{ ...result, id: operation.id }] });
        batches!.write(encodeFramed(SessionResponse, response));
        await answered;
      };
      const check: Tools['check'] = () => {
        const connect = jest.spyOn(Socket.prototype, 'connect');
        const answer = connection.check!({}, new AbortController());
        answer.catch(ignore);
        timers.advance(sideCheckMs);
        return { answer, isRepeated: connect.mock.calls.splice(0).length > 0 };
      };
      await test({ send, check, secondSession });
    };
    return withServer(serve, use, { clock, timers });
  }

  it('is repeated on a second connection, which is closed two seconds after its last check', () =>
    withSilentFirstConnection(async ({ send, check, secondSession }) => {
      await send(100_000);
      const closed = secondSession.then((session) => once(session, 'close'));
      expect(await check().answer).toMatchObject({ serverTime: 7 });
      const { answer, isRepeated: hasConnected } = check();
      expect([await answer, hasConnected]).toMatchObject([{ serverTime: 7 }, false]);
      timers.advance(2_000);
      await closed;
    }));

  it('is repeated only while that batch could make it time out at 256 kbit/s', () =>
    withSilentFirstConnection(async ({ send, check }) => {
      await send(20_000);
      expect(check().isRepeated).toBe(false);
      await send(64_000);
      timers.advance(800);
      expect(check().isRepeated).toBe(true);
      await send(64_000);
      timers.advance(100);
      expect(check().isRepeated).toBe(false);
    }));

  it('is not repeated once the batch is answered', () =>
    withSilentFirstConnection(async ({ send, check }) => {
      await send(100_000, { put: {} });
      expect(check().isRepeated).toBe(false);
    }));

  it('is not repeated for two seconds after the node has refused an operation', () =>
    withSilentFirstConnection(async ({ send, check }) => {
      await send(100, { error: { code: 'overloaded' } });
      await send(1_000_000);
      expect(check().isRepeated).toBe(false);
      timers.advance(2_000);
      expect(check().isRepeated).toBe(true);
    }));
});

interface Tools {
  /** Sends a put of this size. The server answers it only if a result is given. */
  readonly send: (bytes: number, result?: object) => Promise<void>;
  readonly check: () => { answer: Promise<unknown>; isRepeated: boolean };
  readonly secondSession: Promise<Http2Session>;
}
