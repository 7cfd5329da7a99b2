import type { OnReadOpts, Socket } from 'node:net';
import type { Duplex } from 'node:stream';

import { unref } from './dial.adapter.js';
import { directReads } from './direct-reads.adapter.js';
import { emptyFrame, helloPrefix } from './frame-socket.js';
import { keepAlive, type KeepAliveLimits } from './keep-alive.adapter.js';
import type { Timers } from './ports.js';
import { SilenceDetector } from './silence-detector.js';

/** What a frame socket needs from the gRPC connection of its call. */
export interface FrameSocketOptions {
  /** Connects to the node in the same way as the gRPC connection. */
  readonly dial: (onread: OnReadOpts) => Socket;
  readonly limits: KeepAliveLimits & { readonly attemptMs: number };
  readonly timers: Timers;
  readonly grpcSocket: Socket;
  /** A frame socket's detector is in this set while the socket carries a stream. */
  readonly detectors: Set<SilenceDetector>;
  readonly onGrpcSilent: () => void;
}

export interface FrameSocketHandler {
  /** Called when the node has accepted the socket. Returns whether the stream changes over. Nothing else is called unless it does. */
  onOpen(): boolean;
  /** Gets bytes that are never overwritten. */
  onData(chunk: Buffer): void;
  onLost(cause: Error | undefined): void;
}

/**
 * A stream pings its connections `busyPingMs` after it has sent this many messages, since answers on the
 * socket say nothing about gRPC. With fewer messages the pings would be a large share of a node's work.
 */
const busyPingMessages = 16;
const busyPingMs = 1_000;

/** The caller's end of a frame socket (`frame-socket.ts`). */
export class FrameSocket {
  readonly socket: Socket;
  receivedBytes = 0;
  /** Whether a message was sent since the last keep-alive ping. */
  wasUsed = false;
  readonly #call: Duplex;
  readonly #options: FrameSocketOptions;
  readonly #handler: FrameSocketHandler;
  readonly #detector: SilenceDetector;
  /** What has arrived before the node's last answer on gRPC. It is undefined once the node has changed over. */
  #early: Buffer[] | undefined = [];
  #messagesSincePing = 0;
  #cancelTimer: () => void;

  constructor(token: string, call: Duplex, options: FrameSocketOptions, handler: FrameSocketHandler) {
    const { dial, limits, timers, grpcSocket, detectors, onGrpcSilent } = options;
    this.#call = call;
    this.#options = options;
    this.#handler = handler;
    const socket = dial(directReads((chunk) => this.#read(chunk)));
    this.socket = socket;
    let cause: Error | undefined;
    socket.on('error', (error) => (cause = error)); // `close` follows.
    this.#detector = new SilenceDetector({
      timers,
      ping: () => this.#ping(),
      grpcBytes: () => grpcSocket.bytesRead,
      onSilent: (carrier) =>
        carrier === 'grpc' ? onGrpcSilent() : socket.destroy(new Error('the frame socket fell silent')),
    });
    this.#cancelTimer = timers.after(limits.attemptMs, () => socket.destroy());
    // The connection of the call decides whether the process stays alive.
    unref(socket);
    // The token must not leave before the node's certificate has been verified.
    socket.once('encrypted' in socket ? 'secureConnect' : 'connect', () => socket.write(helloPrefix + token));
    socket.once('close', () => {
      this.#cancelTimer();
      this.#detector.close();
      if (detectors.delete(this.#detector)) handler.onLost(cause);
    });
  }

  send(frame: Buffer): void {
    this.socket.write(frame);
    this.wasUsed = true;
    this.#messagesSincePing += 1;
    if (this.#messagesSincePing !== busyPingMessages) return;
    this.#cancelTimer = this.#options.timers.after(busyPingMs, () => {
      // A detection that joins the one in flight sends no ping, which would have reset the count.
      this.#messagesSincePing = 0;
      void this.#detector.detect();
    });
  }

  /** Takes an empty message from the gRPC call. The first one ends the answers there, and the later ones are pongs. */
  onEmptyMessage(): void {
    const early = this.#early;
    this.#early = undefined;
    for (const chunk of early ?? []) this.#read(chunk);
    this.#detector.heard('grpc');
  }

  #read(chunk: Buffer): void {
    if (this.receivedBytes === 0) {
      if (chunk.equals(emptyFrame) && this.#handler.onOpen()) this.#changeOver();
      else this.socket.destroy();
      return;
    }
    this.#detector.heard('socket');
    if (this.#early !== undefined) this.#early.push(chunk);
    else {
      this.receivedBytes += chunk.length;
      this.#handler.onData(chunk);
    }
  }

  #changeOver(): void {
    const { limits, timers, detectors } = this.#options;
    this.#cancelTimer();
    this.receivedBytes = emptyFrame.length;
    this.#call.once('end', () => this.#detector.heard('grpc')).write(emptyFrame);
    detectors.add(this.#detector);
    const ping = (onPong: () => void): void => void this.#detector.detect().then(onPong);
    keepAlive(this.socket, { ping, destroy: () => this.socket.destroy(), use: this, limits }, timers);
  }

  /** The ping on the call also keeps a service mesh from ending it as idle. */
  #ping(): void {
    this.#cancelTimer();
    this.#messagesSincePing = 0;
    if (this.socket.writable) this.socket.write(emptyFrame);
    // After its status the call owes nothing more, but the socket may still owe answers.
    if (this.#call.readableEnded) this.#detector.heard('grpc');
    else if (this.#call.writable) this.#call.write(emptyFrame);
  }
}
