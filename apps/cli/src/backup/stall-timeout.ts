/**
 * Ends a request to a bucket once its bytes have stopped moving, however long it has run. The library's `socketTimeout` is the same for
 * all requests, so it cannot allow for an upload that waits in the buffers of the operating system.
 */
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';

import type { S3Client } from '@aws-sdk/client-s3';

type Handler = S3Client['config']['requestHandler'];

const silenceMsMax = 60_000;

/** Node cannot see bytes leave the send buffer. So an upload may also be silent while a line of 128 kbit/s would empty that buffer. */
const sendBufferBytesMax = 4 * 1024 * 1024;
const slowLineBytesPerMs = 16;

/** An upload is written in chunks, because a single write shows no progress until it ends. */
const chunkBytes = 64 * 1024;

export class StalledError extends Error {
  override readonly name = 'StalledError';
}

export function withStallTimeout(handler: Handler): Pick<Handler, 'handle'> {
  return { handle: (request: { readonly body?: unknown }) => send(handler, request) };
}

async function send(handler: Handler, request: { readonly body?: unknown }) {
  const upload = request.body instanceof Uint8Array ? request.body : undefined;
  const bufferedBytes = Math.min(upload?.length ?? 0, sendBufferBytesMax);
  const timeoutMs = silenceMsMax + Math.floor(bufferedBytes / slowLineBytesPerMs);
  const stalled = new AbortController();
  let download: IncomingMessage | undefined;
  const timer = setTimeout(() => {
    const error = new StalledError(`no answer within ${timeoutMs} ms of the last byte`);
    // With this code a stalled download is repeated like a broken one.
    download?.destroy(Object.assign(error, { code: 'ECONNRESET' }));
    stalled.abort(error);
  }, timeoutMs).unref();
  const onProgress = (): void => void timer.refresh();
  try {
    const body = upload ? Readable.from(chunksOf(upload, onProgress), { objectMode: false }) : request.body;
    const result = await handler.handle({ ...request, body }, { abortSignal: stalled.signal });
    onProgress();
    download = (result.response as { body: IncomingMessage }).body;
    // A listener on the body itself would take bytes away from the library.
    const socket = download.socket.on('data', onProgress);
    download.once('close', () => {
      socket.off('data', onProgress);
      clearTimeout(timer);
      // After an early refusal the rest of an upload is never sent, so its connection would stay in use.
      if (body instanceof Readable && !body.readableEnded) stalled.abort();
    });
    return result;
  } catch (error) {
    clearTimeout(timer);
    stalled.signal.throwIfAborted();
    throw error;
  }
}

function* chunksOf(bytes: Uint8Array, onProgress: () => void): Generator<Uint8Array, void> {
  for (let start = 0; start < bytes.length; start += chunkBytes) {
    onProgress();
    yield bytes.subarray(start, start + chunkBytes);
  }
}
