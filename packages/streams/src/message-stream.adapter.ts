/** The caller's end of one bidirectional stream of gRPC messages. */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  constants,
  type IncomingHttpHeaders,
} from 'node:http2';

import type { CallFailure } from '@kv/proto';

import { FrameReader, UnreadableFrame } from './frame-reader.js';
import { internalStatus, refusalIn, statusIn, statusOfEnd } from './status.js';

export interface MessageStreamHandler {
  /** Gets a view of each message, which is never overwritten. If it throws, the stream ends. */
  onMessage(message: Buffer): void;
  /** Called when the network has taken all messages that were sent. */
  onDrain(): void;
  /** Called once when the stream ends, also on success (status 0). Nothing is called after it. */
  onEnd(end: CallFailure): void;
}

export interface MessageStreamOptions {
  /** The method's path, as in `/package.Service/Method`. */
  readonly path: string;
  /** The largest message that this stream accepts. */
  readonly messageBytesMax: number;
  /** The call's gRPC metadata. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

export class MessageStream {
  readonly #session: ClientHttp2Session;
  readonly #stream: ClientHttp2Stream;
  readonly #handler: MessageStreamHandler;
  #status: CallFailure | undefined;
  #cause: Error | undefined;
  #isOver = false;

  /** @throws Error if the connection was just lost. Nothing was sent in that case. */
  constructor(
    session: ClientHttp2Session,
    { path, messageBytesMax, headers }: MessageStreamOptions,
    handler: MessageStreamHandler,
  ) {
    this.#session = session;
    this.#handler = handler;
    this.#stream = session.request(
      {
        ...headers,
        ':method': 'POST',
        ':path': path,
        te: 'trailers',
        'content-type': 'application/grpc+proto',
      },
      { endStream: false },
    );
    this.#listen(messageBytesMax);
  }

  /** Whether the stream takes more messages. After a GOAWAY it takes none, though the peer may still answer earlier ones. */
  get isOpen(): boolean {
    return !this.#isOver && this.#stream.writable && !this.#session.closed;
  }

  /** Whether the peer never began the stream, as when it crossed a GOAWAY (RFC 9113, section 8.7). */
  get wasRefused(): boolean {
    return this.#stream.rstCode === constants.NGHTTP2_REFUSED_STREAM;
  }

  /** The bytes of sent messages that the network has not taken yet. */
  get unsentBytes(): number {
    return this.#stream.writableLength;
  }

  /** Sends one message with its length prefix, as `encodeFramed` makes it. */
  send(frame: Buffer): void {
    this.#stream.write(frame);
  }

  /** Ends the sending side. Messages that were sent are still answered. */
  finish(lastFrame?: Buffer): void {
    this.#stream.end(lastFrame);
  }

  /** Stops reading. Messages that have arrived already may still be delivered. */
  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  close(end: CallFailure): void {
    this.#end(end);
    this.#stream.close(constants.NGHTTP2_CANCEL);
  }

  #listen(messageBytesMax: number): void {
    const reader = new FrameReader({
      bytesMax: messageBytesMax,
      onMessage: (message) => {
        if (!this.#isOver) this.#handler.onMessage(message);
      },
    });
    this.#stream.on('data', (chunk: Buffer) => {
      if (this.#isOver) return;
      try {
        reader.push(chunk);
      } catch (cause) {
        const status = cause instanceof UnreadableFrame ? cause.status : internalStatus;
        this.close({ status, details: `an answer cannot be read: ${String(cause)}`, cause });
      }
    });
    this.#stream.on('drain', () => {
      if (!this.#isOver) this.#handler.onDrain();
    });
    this.#stream.on('response', (headers) => {
      this.#status = statusIn(headers);
      const refusal = this.#status === undefined ? refusalIn(headers) : undefined;
      if (refusal !== undefined) this.close(refusal);
    });
    this.#stream.on('trailers', (headers: IncomingHttpHeaders) => {
      this.#status ??= statusIn(headers);
    });
    this.#stream.on('error', (error: Error) => {
      this.#cause = error; // `close` follows.
    });
    this.#stream.on('end', () => {
      this.#end(this.#status ?? this.#withoutStatus());
      // Peers count every reset against the connection, so the stream is reset only to take back unsent messages.
      if (this.unsentBytes === 0) this.#stream.end();
      else this.#stream.close(constants.NGHTTP2_CANCEL);
    });
    this.#stream.on('close', () => this.#end(this.#status ?? this.#withoutStatus()));
  }

  #withoutStatus(): CallFailure {
    return statusOfEnd({
      resetCode: this.#stream.rstCode,
      connectionIsLost: this.#session.destroyed,
      cause: this.#cause,
    });
  }

  #end(end: CallFailure): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#handler.onEnd(end);
  }
}
