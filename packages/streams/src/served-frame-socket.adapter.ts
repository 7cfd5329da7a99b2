import type { Socket } from 'node:net';

import { withDirectReads } from './direct-reads.adapter.js';
import { emptyFrame } from './frame-socket.js';

export interface ServedFrameSocketHandler {
  /** Gets bytes that are never overwritten, and `end` when the caller has no more requests. */
  onInput(input: Buffer | 'end'): void;
  onLost(): void;
}

const noBytes = Buffer.alloc(0);

/** The node's end of a frame socket (`frame-socket.ts`). It answers the hello, and then waits until its call changes over. */
export class ServedFrameSocket {
  readonly socket: Socket;
  sentBytes = emptyFrame.length;
  #handler: ServedFrameSocketHandler | undefined = undefined;

  constructor(accepted: Socket) {
    this.socket = withDirectReads(accepted, (chunk) => this.#handler?.onInput(chunk));
    // The caller ends its requests by closing its half, and then waits for the remaining answers.
    this.socket.allowHalfOpen = true;
    this.socket.once('end', () => this.#handler?.onInput('end')).once('close', () => this.#handler?.onLost());
    this.socket.write(emptyFrame);
  }

  /** Begins to read. An end or a loss that came earlier is reported now. */
  changeOver(handler: ServedFrameSocketHandler): void {
    this.#handler = handler;
    this.socket.resume();
    if (this.socket.destroyed) handler.onLost();
    else if (this.socket.readableEnded) handler.onInput('end');
  }

  /** Calls `onSent` only if the frame had to wait. Nearly none has to, and a callback would cost a turn of Node's tick queue. */
  send(frame: Buffer, onSent: () => void): void {
    this.sentBytes += frame.length;
    this.socket.write(frame);
    if (this.socket.writableLength > 0) this.socket.write(noBytes, onSent);
  }
}
