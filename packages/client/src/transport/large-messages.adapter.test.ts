import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { expect, it } from '@jest/globals';
import { encodeFramed, framed, Operation, SessionResponse, StatusResponse } from '@kv/proto';

import { grpcTransport } from './grpc-transport.adapter.js';
import type { ClientConnection } from './transport.js';

const ignore = (): void => undefined;
const sink = { onResult: ignore, onResultsEnd: ignore, onFailure: ignore };

async function withServer(
  serve: (stream: ServerHttp2Stream, path: string) => void,
  use: (connection: ClientConnection) => Promise<void>,
) {
  const server = createServer().on('stream', (stream, headers) => {
    stream.on('error', ignore).respond({ ':status': 200, 'content-type': 'application/grpc+proto' });
    serve(stream.resume(), headers[':path']!);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connection = grpcTransport().connect(`127.0.0.1:${(server.address() as AddressInfo).port}`);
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

it('repeats a check on a second connection while the first one carries an upload', async () => {
  let uploading: ServerHttp2Stream | undefined;
  let onUpload = ignore;
  const serve = (stream: ServerHttp2Stream) => {
    uploading ??= stream;
    onUpload();
    if (stream.session !== uploading.session)
      stream.end(encodeFramed(StatusResponse, StatusResponse.create({ serverTime: 7 })));
  };
  await withServer(serve, async (connection) => {
    connection.exchange([Operation.create({ put: { value: Buffer.alloc(100_000) } })], sink);
    await new Promise<void>((resolve) => (onUpload = resolve));
    expect(await connection.check!({}, new AbortController())).toMatchObject({ serverTime: 7 });
    uploading!.session!.destroy();
  });
});
