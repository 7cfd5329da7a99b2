import type { Socket } from 'node:net';

import { withDirectReads } from './direct-reads.adapter.js';
import { emptyFrame } from './frame-socket.js';

export interface ServedFrameSocketHandler {
  /** Gets bytes that are never overwritten. */
  onData(chunk: Buffer): void;
  onLost(): void;
}

const noBytes = Buffer.alloc(0);

/** The node's end of a frame socket (`frame-socket.ts`). It answers the hello, and then waits until its call changes over. */
export class ServedFrameSocket {
  readonly socket: Socket;
  sentBytes = emptyFrame.length;
  #handler: ServedFrameSocketHandler | undefined = undefined;
  /** What has arrived before the change-over. The socket is paused then, so the rest stays with the caller. */
  readonly #early: Buffer[] = [];

  constructor(accepted: Socket) {
    this.socket = withDirectReads(accepted, (chunk) => {
      if (this.#handler !== undefined) this.#handler.onData(chunk);
      else {
        this.#early.push(chunk);
        this.socket.pause();
      }
    });
    this.socket.once('close', () => this.#handler?.onLost());
    this.socket.write(emptyFrame);
  }

  /** Begins to pass bytes on. The bytes or the loss that came earlier are reported now. */
  changeOver(handler: ServedFrameSocketHandler): void {
    this.#handler = handler;
    this.socket.resume();
    for (const chunk of this.#early.splice(0)) handler.onData(chunk);
    if (this.socket.destroyed) handler.onLost();
  }

  /** Calls `onSent` only if the frame had to wait. Nearly none has to, and a callback would cost a turn of Node's tick queue. */
  send(frame: Buffer, onSent: () => void): void {
    this.sentBytes += frame.length;
    this.socket.write(frame);
    if (this.socket.writableLength > 0) this.socket.write(noBytes, onSent);
  }
}
