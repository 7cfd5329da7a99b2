import type { OnReadOpts, Socket } from 'node:net';

import { directReads } from './direct-reads.adapter.js';
import { emptyFrame, helloPrefix } from './frame-socket.js';
import { keepAlive, type KeepAliveLimits } from './keep-alive.adapter.js';
import type { Timers } from './ports.js';

export interface FrameSocketOptions {
  /** Connects to the node in the same way as the connection of the call. */
  readonly dial: (onread: OnReadOpts) => Socket;
  readonly limits: KeepAliveLimits & { readonly attemptMs: number };
  readonly timers: Timers;
}

export interface FrameSocketHandler {
  /** Called when the node has accepted the socket. If it does not, nothing is called. */
  onOpen(): void;
  /** Gets bytes that are never overwritten. */
  onData(chunk: Buffer): void;
  onPing(): void;
  onLost(cause: Error | undefined): void;
}

/** The caller's end of a frame socket (`frame-socket.ts`). */
export class FrameSocket {
  readonly socket: Socket;
  receivedBytes = 0;
  /** The sender sets this with each message. An unused socket is not pinged, since TCP's own keep-alive watches over it. */
  wasUsed = false;
  readonly #options: FrameSocketOptions;
  readonly #handler: FrameSocketHandler;
  readonly #cancelAttempt: () => void;
  #onPong: ((error: null) => void) | undefined = undefined;

  constructor(token: string, options: FrameSocketOptions, handler: FrameSocketHandler) {
    const { dial, limits, timers } = options;
    this.#options = options;
    this.#handler = handler;
    const socket = dial(directReads((chunk) => this.#read(chunk)));
    this.socket = socket;
    this.#cancelAttempt = timers.after(limits.attemptMs, () => socket.destroy());
    // The connection of the call decides whether the process stays alive.
    socket.unref().setKeepAlive(true, limits.keepAliveMs);
    // The token must not leave before the node's certificate has been verified.
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => socket.write(helloPrefix + token));
    let cause: Error | undefined;
    socket.on('error', (error) => (cause = error)); // `close` follows.
    socket.once('close', () => {
      this.#cancelAttempt();
      if (this.receivedBytes > 0) handler.onLost(cause);
    });
  }

  #read(chunk: Buffer): void {
    if (this.receivedBytes > 0) {
      this.receivedBytes += chunk.length;
      this.#onPong?.(null);
      this.#onPong = undefined;
      this.#handler.onData(chunk);
    } else if (chunk.equals(emptyFrame)) this.#opened();
    else this.socket.destroy();
  }

  #opened(): void {
    this.#cancelAttempt();
    this.receivedBytes = emptyFrame.length;
    const ping = (onPong: (error: null) => void): void => {
      this.#onPong = onPong;
      if (!this.socket.writable) return;
      this.socket.write(emptyFrame);
      this.#handler.onPing();
    };
    keepAlive(this.socket, { ping, use: this, limits: this.#options.limits }, this.#options.timers);
    this.#handler.onOpen();
  }
}
