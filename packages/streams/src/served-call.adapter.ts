import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import { gunzipSync, inflateSync } from 'node:zlib';

import { hasCode, KvError } from '@kv/errors';
import { type CallFailure, errorTrailerKey, framed } from '@kv/proto';

import type { Accepted } from './acceptor.adapter.js';
import type { FairTurns, Step } from './fair-turns.js';
import type { FrameOffers, FrameTaker } from './frame-offers.adapter.js';
import { UnreadableFrame } from './frame-reader.js';
import { emptyFrame, framesHeader, framesVersion, isEndMessage } from './frame-socket.js';
import { bytesPerCost, Inbox } from './inbox.js';
import type { ServedFrameSocket } from './served-frame-socket.adapter.js';
import type { CallHandler, ServedCall, ServedMethod } from './served-method.js';
import { internalStatus } from './status.js';

const answerHeaders = {
  ':status': 200,
  'content-type': 'application/grpc+proto',
  'grpc-accept-encoding': 'identity,deflate,gzip',
};

/** The approximate memory of an open stream, without its headers and messages. */
const streamBytes = 16 * 1024;

/** The bytes that may wait for their turn in one call. A larger message still arrives, because each turn takes all chunks of it. */
const waitingBytesMax = 2 * 1024 * 1024;

const noPlace =
  'this node has as many connections of clients as --max-connections and its limit of open files allow';

/** A larger request is refused unread while memory is short. */
const alwaysReadBytesMax = 2 * 1024 * 1024;

const noRoom = new KvError('overloaded', 'too many large requests are arriving at this node', {
  outcome: 'not-applied',
  retryAfterMs: 200,
});

const refusedHandler: CallHandler = { onMessage: () => undefined, onEnd: () => undefined };

export interface StreamedCallOptions {
  readonly connection: Accepted;
  /** How many bytes may still arrive while the call is paused. */
  readonly windowBytes: number;
  readonly turns: FairTurns;
  /** Without this no call gets a frame socket. */
  readonly offers: FrameOffers | undefined;
  readonly method: ServedMethod;
  readonly headers: IncomingHttpHeaders;
  /** Converts an error into the status that the caller gets. */
  readonly failureOf: (error: unknown, path: string) => CallFailure;
}

/** The server's end of one call: length-prefixed messages in both directions, and a status in the HTTP/2 trailers. */
export class StreamedCall implements ServedCall, FrameTaker {
  readonly metadata: ServedCall['metadata'];
  readonly remote: ServedCall['remote'];
  readonly handler: CallHandler = refusedHandler;
  readonly #stream: ServerHttp2Stream;
  /** The token that admits a frame socket to this call, until the call is over. */
  readonly #offer: string | undefined;
  #frameSocket: ServedFrameSocket | undefined = undefined;
  /** The messages travel on the stream, until the caller changes over to the frame socket. */
  #carrier: Duplex;
  readonly #options: StreamedCallOptions;
  #inbox: Inbox;
  readonly #headerBytes: number;
  #trailers: OutgoingHttpHeaders = { 'grpc-status': 0 };
  #isOver = false;
  #isPaused = false;
  /** A large request has found no room. It and all later ones are dropped, while the earlier ones are answered. */
  #isRefusing = false;
  #isThrottled = false;
  /** Prevents re-entry, since a handler may resume the call while it handles a message. */
  #isHandling = false;
  /** The requests are `ending` if the caller has ended them, and the handler was not told yet. */
  #requests: 'open' | 'ending' | 'ended' = 'open';
  #hasReadSincePing = false;
  /** The size of the request, which a call that is not a stream holds until it ends. */
  #requestBytes = 0;
  /** The memory that was last reported to the connection table. */
  #heldBytes = 0;

  constructor(stream: ServerHttp2Stream, options: StreamedCallOptions) {
    const { headers, method, connection } = options;
    this.remote = connection.remote;
    this.#headerBytes = Object.entries(headers).join().length;
    this.#stream = stream;
    this.#carrier = stream;
    this.#options = options;
    this.metadata = { get: (key) => headers[key]?.toString() };
    this.#inbox = inboxOf(options);
    const wantsOffer = method.isStream === true && headers[framesHeader] === framesVersion;
    this.#offer = wantsOffer ? options.offers?.offer(this) : undefined;
    // Send the headers at once, so that the caller learns that the call is open before there is an answer.
    stream.respond({ ...answerHeaders, [framesHeader]: this.#offer }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(this.#trailers));
    stream.on('data', (chunk: Buffer) => (this.#carrier === stream ? this.#onData(chunk) : this.#onPing()));
    stream.on('end', () => {
      if (this.#carrier !== stream) return;
      this.#requests = 'ending';
      this.#read();
    });
    stream.on('close', () => {
      this.#over();
      this.#frameSocket?.socket.destroy();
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
    return this.#carrier.writableLength;
  }

  get isMember(): boolean {
    return this.#options.method.isSelfLimiting === true;
  }

  takeFrameSocket(frameSocket: ServedFrameSocket): void {
    this.#frameSocket = frameSocket;
  }

  send(message: Buffer): void {
    if (this.#isOver || !this.#options.connection.entry.isOpen) return;
    if (this.#carrier === this.#stream) this.#stream.write(framed(message), this.#onSent);
    else this.#frameSocket!.send(framed(message), this.#onSent);
    if (this.unsentBytes > 0) this.#account();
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
    // The trailers may overtake the last answers on the frame socket, so they say how much the caller has to wait for.
    if (this.#carrier !== this.#stream) this.#trailers[framesHeader] = this.#frameSocket!.sentBytes;
    this.#stream.end();
    this.#carrier.resume(); // Later requests are read and dropped.
  }

  fail(error: unknown): void {
    // The caller is gone, and would not read the error.
    if (this.#isOver && (error as { name?: unknown } | null)?.name === 'AbortError') return;
    const { failureOf, headers, connection } = this.#options;
    const failure = failureOf(error, headers[':path'] ?? '');
    // The first reason is kept. Ending a call makes its handler fail, perhaps before the trailers are sent.
    if (!this.#isOver) this.#trailers = trailersOf(failure);
    this.end();
    if (hasCode(error, 'unauthenticated')) connection.entry.disproven();
  }

  readonly #onData = (chunk: Buffer): void => {
    if (this.#isOver || this.#isRefusing) return;
    this.#hasReadSincePing = true;
    this.#inbox.add(chunk);
    this.#read();
  };

  #onMessage(message: Buffer): void {
    if (this.#carrier === this.#stream) {
      if (message.length > 0 || this.#frameSocket === undefined) this.handler.onMessage(message);
      else this.#changeOver(this.#frameSocket);
    } else if (message.length === 0) this.#pongOnSocket();
    else if (this.#requests === 'ended') throw this.#unreadable('a message came after the end of the call');
    else if (isEndMessage(message)) this.#endRequests();
    else this.handler.onMessage(message);
  }

  #changeOver(frameSocket: ServedFrameSocket): void {
    this.#carrier = frameSocket.socket;
    // Only pings follow on gRPC. A part of one must not be read as the beginning of the socket's first message.
    this.#inbox = inboxOf(this.#options);
    this.#stream.resume().write(emptyFrame);
    const onLost = (): void => {
      if (!this.#isOver) this.fail(new KvError('unavailable', 'the connection was lost'));
    };
    frameSocket.changeOver({ onData: this.#onData, onLost });
  }

  /**
   * Answers a ping on gRPC. The socket's own ping may wait behind requests that are not handled yet, or are still arriving. It is
   * then answered here too, so that the caller does not take a busy socket for a silent one.
   */
  #onPing(): void {
    if (this.#isOver) return;
    if (this.#stream.writableLength === 0) this.#stream.write(emptyFrame);
    const isArriving = this.#inbox.isWithinMessage && this.#hasReadSincePing;
    this.#hasReadSincePing = false;
    if (isArriving || this.#isRefusing || this.#inbox.waitingBytes > 0) this.#pongOnSocket();
  }

  /** Any bytes answer a ping on the socket, so pongs do not pile up for a caller that does not read. */
  #pongOnSocket(): void {
    if (this.unsentBytes === 0) this.#frameSocket!.send(emptyFrame, this.#onSent);
  }

  #endRequests(): void {
    this.#requests = 'ended';
    if (this.#inbox.isWithinMessage) throw this.#unreadable('the call ended within a message');
    this.handler.onEnd();
  }

  readonly #onSent = (): void => {
    if (!this.#isOver) this.handler.onSent?.();
    this.#account();
  };

  /** Tells the connection what memory this call holds. */
  #account(): void {
    const { method, connection, windowBytes } = this.#options;
    const unread = this.#requestBytes + this.#inbox.heldBytes + (this.#isThrottled ? windowBytes : 0);
    const messages = method.isSelfLimiting === true ? 0 : unread + this.unsentBytes;
    const bytes = this.#stream.destroyed ? 0 : streamBytes + this.#headerBytes + messages;
    if (bytes !== this.#heldBytes) connection.entry.hold(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
  }

  /** @throws KvError `overloaded` if the caller is a client and the limit on clients' connections is reached */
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
    // Members do not wait for their turn, because the clients of other nodes would wait with them.
    if (method.isSelfLimiting === true) while (this.#step() !== undefined);
    else turns.run(this.remote, this.#step);
    this.#throttle();
  }

  readonly #step: Step = () => {
    if (this.#isOver || this.#isPaused || this.#isRefusing) return undefined;
    this.#isHandling = true;
    try {
      return this.#handleNext();
    } catch (error) {
      this.fail(error instanceof UnreadableFrame ? this.#unreadable(error.message) : error);
      // Charge the highest cost, since the step may have failed at the end of the largest message.
      return this.#options.method.requestBytesMax / bytesPerCost;
    } finally {
      this.#isHandling = false;
      this.#throttle();
    }
  };

  #handleNext(): number | undefined {
    const wasArriving = this.#inbox.arrivingBytes > 0;
    const part = this.#inbox.next();
    if (part !== undefined) {
      if (this.#options.method.isStream !== true) this.#requestBytes = part.message.length;
      this.#onMessage(part.message);
      return part.cost;
    }
    if (!wasArriving) this.#refuseIfNoRoom();
    if (this.#requests !== 'ending' || this.#isRefusing) return undefined;
    this.#endRequests();
    // A call that is not a stream decodes its request only now.
    return this.#requestBytes / bytesPerCost;
  }

  /** Pauses the stream while too much waits, so that the rest stays in the caller's memory and not the node's. */
  #throttle(): void {
    const bytesMax = Math.min(this.#options.method.requestBytesMax, waitingBytesMax);
    const isFull = !this.#isOver && this.#inbox.waitingBytes > bytesMax;
    if (isFull) this.#carrier.pause();
    else if (this.#isThrottled) this.#carrier.resume();
    this.#isThrottled = isFull;
    this.#account();
  }

  /** Judges a request by the size that it announces. A dropped connection would leave the outcomes of its writes unknown. */
  #refuseIfNoRoom(): void {
    if (this.#inbox.arrivingBytes <= alwaysReadBytesMax || this.isMember) return;
    if (!this.#options.connection.entry.isMemoryShort()) return;
    this.#isRefusing = true;
    this.#inbox = inboxOf(this.#options);
    if (this.handler.refuseRest === undefined) this.fail(noRoom);
    else void this.handler.refuseRest(noRoom);
  }

  #unreadable(reason: string): KvError {
    const outcome = this.#options.method.isStream === true ? undefined : 'not-applied';
    return new KvError('invalid-argument', reason, { outcome });
  }

  #over(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#offer !== undefined) this.#options.offers?.withdraw(this.#offer);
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

function inboxOf({ method, headers }: StreamedCallOptions): Inbox {
  const decompress = decompressor(headers['grpc-encoding'], method);
  return new Inbox({ bytesMax: method.requestBytesMax, decompress, partsOf: method.partsOf });
}

/** Returns `undefined` if the caller names no compression, or one that is not supported. */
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
