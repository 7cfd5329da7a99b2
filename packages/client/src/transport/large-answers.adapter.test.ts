import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { expect, it } from '@jest/globals';
import { framed, Operation } from '@kv/proto';

import { grpcTransport } from './grpc-transport.adapter.js';

it('reports a large answer before it is complete, and how much of it has arrived', async () => {
  const ignore = (): void => undefined;
  const server = createServer().on('stream', (stream) => {
    stream.on('error', ignore).respond({ ':status': 200, 'content-type': 'application/grpc+proto' });
    stream.write(framed(Buffer.alloc(2 ** 23)).subarray(0, 1_000));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const connection = grpcTransport().connect(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  try {
    const parts: number[][] = [];
    connection.onAnswerPart!((...part) => parts.push(part));
    await new Promise<void>((resolve, onFailure) => {
      connection.onLargeAnswer!(resolve);
      connection.exchange([Operation.create()], { onResult: ignore, onResultsEnd: ignore, onFailure });
    });
    expect(parts).toEqual([[2 ** 23, 995]]);
    expect(connection.receivedBytes).toBeGreaterThan(0);
  } finally {
    connection.close();
    server.close();
  }
});
