import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { gunzipSync, inflateSync } from 'node:zlib';

import { KvError } from '@kv/errors';
import { type CallFailure, errorTrailerKey, framed } from '@kv/proto';

import type { Accepted } from './acceptor.adapter.js';
import { FrameReader, UnreadableFrame } from './frame-reader.js';
import type { CallHandler, ServedCall, ServedMethod } from './served-method.js';
import { internalStatus } from './status.js';

const answerHeaders = {
  ':status': 200,
  'content-type': 'application/grpc+proto',
  'grpc-accept-encoding': 'identity,deflate,gzip',
};

/** About what an open stream takes beside its headers and messages. */
const streamBytes = 16 * 1024;

const refusedHandler: CallHandler = { onMessage: () => undefined, onEnd: () => undefined };

export interface StreamedCallOptions {
  readonly connection: Accepted;
  /** What may still arrive while the call is paused. */
  readonly windowBytes: number;
  readonly method: ServedMethod;
  readonly headers: IncomingHttpHeaders;
  /** What the caller is told of an error. */
  readonly failureOf: (error: unknown, path: string) => CallFailure;
}

/** One call as HTTP/2 carries it: messages behind their lengths both ways, and a status in the trailers. */
export class StreamedCall implements ServedCall {
  readonly metadata: ServedCall['metadata'];
  readonly remote: ServedCall['remote'];
  readonly handler: CallHandler = refusedHandler;
  readonly #stream: ServerHttp2Stream;
  readonly #options: StreamedCallOptions;
  readonly #reader: FrameReader;
  readonly #headerBytes: number;
  #trailers: OutgoingHttpHeaders = { 'grpc-status': 0 };
  #isOver = false;
  /** A call that is no stream keeps its request to the end. */
  #requestBytes = 0;
  /** As the connection was last told. */
  #heldBytes = 0;

  constructor(stream: ServerHttp2Stream, options: StreamedCallOptions) {
    const { headers, method, connection } = options;
    this.remote = connection.remote;
    this.#headerBytes = Object.entries(headers).join().length;
    this.#stream = stream;
    this.#options = options;
    this.metadata = { get: (key) => headers[key]?.toString() };
    this.#reader = new FrameReader({
      bytesMax: method.requestBytesMax,
      decompress: decompressor(headers['grpc-encoding'], method),
      onMessage: (message) => {
        if (method.isStream !== true) this.#requestBytes = message.length;
        if (!this.#isOver) this.handler.onMessage(message);
      },
    });
    // At once: the caller learns that the call stands, though nothing is answered yet.
    stream.respond(answerHeaders, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(this.#trailers));
    stream.on('data', (chunk: Buffer) => this.#guard(() => this.#reader.push(chunk)));
    stream.on('end', () => this.#guard(() => this.#halfClosed()));
    stream.on('error', () => undefined); // `close` follows.
    stream.on('close', () => {
      this.#over();
      this.#account();
    });
    connection.entry.callBegan();
    try {
      this.handler = method.open(this);
      if (method.isPublic !== true) connection.entry.proven();
    } catch (error) {
      this.fail(error);
    }
    this.#account();
  }

  get unsentBytes(): number {
    return this.#stream.writableLength;
  }

  send(message: Buffer): void {
    if (this.#isOver || !this.#options.connection.entry.isOpen) return;
    this.#stream.write(framed(message), this.#onSent);
    this.#account();
  }

  pause(): void {
    this.#stream.pause();
    this.#account();
  }

  resume(): void {
    this.#stream.resume();
  }

  end(): void {
    if (this.#isOver) return;
    this.#over();
    this.#stream.end();
    this.#stream.resume(); // What still comes is read, and dropped.
  }

  fail(error: unknown): void {
    // One who is gone reads no answer.
    if (this.#isOver && (error as { name?: unknown } | null)?.name === 'AbortError') return;
    const { failureOf, headers } = this.#options;
    this.#trailers = trailersOf(failureOf(error, headers[':path'] ?? ''));
    this.end();
  }

  readonly #onSent = (): void => {
    if (!this.#isOver) this.handler.onSent?.();
    this.#account();
  };

  /** Tells the connection what memory this call holds. */
  #account(): void {
    const { method, connection, windowBytes } = this.#options;
    const unread =
      this.#requestBytes + this.#reader.reservedBytes + (this.#stream.isPaused() ? windowBytes : 0);
    const messages = method.isSelfLimiting === true ? 0 : unread + this.unsentBytes;
    const bytes = this.#stream.destroyed ? 0 : streamBytes + this.#headerBytes + messages;
    if (bytes !== this.#heldBytes) connection.entry.hold(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
  }

  #halfClosed(): void {
    if (this.#reader.isWithinMessage) throw this.#unreadable('the call ended within a message');
    this.handler.onEnd();
  }

  #guard(work: () => void): void {
    if (this.#isOver) return;
    try {
      work();
    } catch (error) {
      this.fail(error instanceof UnreadableFrame ? this.#unreadable(error.message) : error);
    }
    this.#account();
  }

  #unreadable(reason: string): KvError {
    const outcome = this.#options.method.isStream === true ? undefined : 'not-applied';
    return new KvError('invalid-argument', reason, { outcome });
  }

  #over(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.connection.entry.callEnded();
    this.handler.onClosed?.();
  }
}

export function trailersOf({ status, details, trailer }: CallFailure): OutgoingHttpHeaders {
  const text = encodeURI(Buffer.from(details).toString());
  const trailers = { 'grpc-status': status, 'grpc-message': text };
  if (trailer === undefined) return trailers;
  return { ...trailers, [errorTrailerKey]: Buffer.from(trailer).toString('base64') };
}

/** Undefined: the caller has not said that it compresses, or how is not known here. */
function decompressor(encoding: string | string[] | undefined, { requestBytesMax }: ServedMethod) {
  const decompress = encoding === 'gzip' ? gunzipSync : encoding === 'deflate' ? inflateSync : undefined;
  if (decompress === undefined) return undefined;
  return (message: Buffer): Buffer => {
    try {
      return decompress(message, { maxOutputLength: requestBytesMax });
    } catch (error) {
      throw new UnreadableFrame(
        `a message cannot be decompressed: ${(error as Error).message}`,
        internalStatus,
      );
    }
  };
}
