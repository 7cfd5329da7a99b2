import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { gunzipSync, inflateSync } from 'node:zlib';

import { hasCode, KvError } from '@kv/errors';
import { type CallFailure, errorTrailerKey, framed } from '@kv/proto';

import type { Accepted } from './acceptor.adapter.js';
import type { FairTurns, Step } from './fair-turns.js';
import { UnreadableFrame } from './frame-reader.js';
import { bytesPerCost, Inbox } from './inbox.js';
import type { CallHandler, ServedCall, ServedMethod } from './served-method.js';
import { internalStatus } from './status.js';

const answerHeaders = {
  ':status': 200,
  'content-type': 'application/grpc+proto',
  'grpc-accept-encoding': 'identity,deflate,gzip',
};

/** About what an open stream takes beside its headers and messages. */
const streamBytes = 16 * 1024;

const noPlace = 'this node has as many connections of clients as --max-connections allows';

const refusedHandler: CallHandler = { onMessage: () => undefined, onEnd: () => undefined };

export interface StreamedCallOptions {
  readonly connection: Accepted;
  /** What may still arrive while the call is paused. */
  readonly windowBytes: number;
  readonly turns: FairTurns;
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
  readonly #inbox: Inbox;
  readonly #headerBytes: number;
  #trailers: OutgoingHttpHeaders = { 'grpc-status': 0 };
  #isOver = false;
  #isPaused = false;
  /** A handler may resume the call while it handles a message. */
  #isHandling = false;
  /** The caller has ended its requests, and the handler was not told yet. */
  #isEndDue = false;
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
    this.#inbox = new Inbox({
      bytesMax: method.requestBytesMax,
      decompress: decompressor(headers['grpc-encoding'], method),
      partsOf: method.partsOf,
    });
    // At once: the caller learns that the call stands, though nothing is answered yet.
    stream.respond(answerHeaders, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(this.#trailers));
    stream.on('data', (chunk: Buffer) => {
      if (this.#isOver) return;
      this.#inbox.add(chunk);
      this.#read();
    });
    stream.on('end', () => {
      this.#isEndDue = true;
      this.#read();
    });
    stream.on('error', () => undefined); // `close` follows.
    stream.on('close', () => {
      this.#over();
      this.#account();
    });
    connection.entry.callBegan();
    try {
      this.handler = method.open(this);
      this.#takePlace();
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
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#read();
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
    const { failureOf, headers, connection } = this.#options;
    const failure = failureOf(error, headers[':path'] ?? '');
    // The first reason stands. Ending a call makes its handler fail, perhaps before the trailers have left.
    if (!this.#isOver) this.#trailers = trailersOf(failure);
    this.end();
    if (hasCode(error, 'unauthenticated')) connection.entry.disproven();
  }

  readonly #onSent = (): void => {
    if (!this.#isOver) this.handler.onSent?.();
    this.#account();
  };

  /** Tells the connection what memory this call holds. */
  #account(): void {
    const { method, connection, windowBytes } = this.#options;
    const unread = this.#requestBytes + this.#inbox.heldBytes + (this.#stream.isPaused() ? windowBytes : 0);
    const messages = method.isSelfLimiting === true ? 0 : unread + this.unsentBytes;
    const bytes = this.#stream.destroyed ? 0 : streamBytes + this.#headerBytes + messages;
    if (bytes !== this.#heldBytes) connection.entry.hold(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
  }

  /** @throws KvError `overloaded` if the call is a client's, and clients have taken all connections */
  #takePlace(): void {
    const { method, connection } = this.#options;
    if (method.isSelfLimiting === true) connection.entry.provenMember();
    else if (method.isPublic === true || connection.entry.proven() || method.isAnsweredWhenFull === true)
      return;
    else throw new KvError('overloaded', noPlace, { outcome: 'not-applied' });
  }

  #read(): void {
    if (this.#isHandling) return;
    const { method, turns } = this.#options;
    // Members do not wait for their turn: the clients of other nodes would wait with them.
    if (method.isSelfLimiting === true) while (this.#step() !== undefined);
    else turns.run(this.remote, this.#step);
    this.#throttle();
  }

  readonly #step: Step = () => {
    if (this.#isOver || this.#isPaused) return undefined;
    this.#isHandling = true;
    try {
      return this.#handleNext();
    } catch (error) {
      this.fail(error instanceof UnreadableFrame ? this.#unreadable(error.message) : error);
      // It may have failed at the end of the largest message.
      return this.#options.method.requestBytesMax / bytesPerCost;
    } finally {
      this.#isHandling = false;
      this.#throttle();
    }
  };

  #handleNext(): number | undefined {
    const part = this.#inbox.next();
    if (part !== undefined) {
      if (this.#options.method.isStream !== true) this.#requestBytes = part.message.length;
      this.handler.onMessage(part.message);
      return part.cost;
    }
    if (!this.#isEndDue) return undefined;
    this.#isEndDue = false;
    if (this.#inbox.isWithinMessage) throw this.#unreadable('the call ended within a message');
    this.handler.onEnd();
    // A call that is no stream decodes its request only now.
    return this.#requestBytes / bytesPerCost;
  }

  /** More than one large message waits in the caller's memory, not in the node's. */
  #throttle(): void {
    const isFull = !this.#isOver && this.#inbox.waitingBytes > this.#options.method.requestBytesMax;
    if (isFull) this.#stream.pause();
    else if (this.#stream.isPaused()) this.#stream.resume();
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
