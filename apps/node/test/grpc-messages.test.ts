import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { once } from 'node:events';
import { gzipSync } from 'node:zlib';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { errorTrailerKey, SessionRequest, SessionResponse } from '@kv/proto';
import { FrameReader } from '@kv/streams';
import { Status } from 'nice-grpc';

import { sessionPath } from '../src/server/session-service.js';
import { publicRequestBytesMax } from '../src/limits.js';
import { type GrpcNode, startGrpcNode } from './grpc-node.js';

let started: GrpcNode;
let session: ClientHttp2Session;

beforeEach(async () => {
  started = await startGrpcNode();
  session = connect(`http://${started.node.address}`);
});

afterEach(async () => {
  session.destroy();
  await started.node.stop({ drainMs: 0 });
});

function open(headers: Record<string, string> = {}): ClientHttp2Stream {
  const stream = session.request(
    {
      ':method': 'POST',
      ':path': sessionPath,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    },
    { endStream: false },
  );
  stream.on('error', () => undefined);
  return stream;
}

const request = (id: number): Buffer =>
  Buffer.from(
    SessionRequest.encode(
      SessionRequest.fromPartial({ operations: [{ id, get: { key: Buffer.from('k') } }] }),
    ).finish(),
  );

function framed(message: Uint8Array, isCompressed = 0): Buffer {
  const prefix = Buffer.alloc(5);
  prefix[0] = isCompressed;
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** Resolves with the ids of the next `count` results. */
function resultsOf(stream: ClientHttp2Stream, count: number): Promise<number[]> {
  const ids: number[] = [];
  return new Promise((resolve) => {
    const reader = new FrameReader({
      bytesMax: 2 ** 20,
      onMessage: (message) => {
        ids.push(...SessionResponse.decode(message).results.map(({ id }) => id));
        if (ids.length >= count) resolve(ids.sort((a, b) => a - b));
      },
    });
    stream.on('data', (chunk: Buffer) => reader.push(chunk));
  });
}

describe('a call', () => {
  it('takes messages however the network cuts them', async () => {
    const stream = open();
    const results = resultsOf(stream, 3);
    const bytes = Buffer.concat([framed(request(1)), framed(request(2)), framed(request(3))]);
    for (let at = 0; at < bytes.length; at += 7) {
      stream.write(bytes.subarray(at, at + 7));
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(await results).toEqual([1, 2, 3]);
    stream.close();
  });

  it('takes compressed messages of clients that have said so', async () => {
    const stream = open({ 'grpc-encoding': 'gzip' });
    const results = resultsOf(stream, 2);
    stream.write(framed(gzipSync(request(1)), 1));
    stream.write(framed(request(2)));
    expect(await results).toEqual([1, 2]);
    stream.close();
  });

  it.each([
    ['too large', () => framed(Buffer.alloc(0)).fill(0xff, 1, 5)],
    ['compressed, though nobody has said so', () => framed(gzipSync(request(1)), 1)],
    [
      'longer than a client may send',
      () => framed(Buffer.alloc(publicRequestBytesMax + 1)).subarray(0, 1_000),
    ],
    ['no message', () => framed(Buffer.from([0xff, 0xff, 0xff]))],
  ])('ends with the reason where a message is %s', async (_what, bytes) => {
    const stream = open();
    const ended = once(stream, 'trailers');
    stream.resume();
    stream.write(bytes());
    const [trailers] = (await ended) as [Record<string, string>];
    expect(Number(trailers['grpc-status'])).toBe(Status.INVALID_ARGUMENT);
    expect(trailers[errorTrailerKey]).toBeDefined();
  });

  it.each([
    ['', {}],
    [' that may be compressed', { 'grpc-encoding': 'gzip' }],
  ])('does not end well within a message%s', async (_what, headers) => {
    const stream = open(headers);
    const ended = once(stream, 'trailers');
    const results = resultsOf(stream, 1);
    stream.write(framed(request(1)));
    await results;
    stream.end(framed(request(2)).subarray(0, -1));
    const [trailers] = (await ended) as [Record<string, string>];
    expect(Number(trailers['grpc-status'])).toBe(Status.INVALID_ARGUMENT);
  });
});
