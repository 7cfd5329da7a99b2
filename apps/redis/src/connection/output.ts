import type { Writable } from 'node:stream';

import { lingerMs, socketBytesMax } from '../limits.js';
import type { Timers } from '../ports.js';
import type { Reply } from '../resp/reply.js';
import { type Protocol, Writer } from '../resp/writer.js';

/** The replies that a client has not read. The socket gets them piece by piece, because a TLS socket copies all that it is given. */
export class Output {
  readonly #socket: Writable;
  readonly #timers: Timers;
  readonly #writer = new Writer();
  /** The chunks that were taken from the writer, in reverse order, so that `pop` returns the next one. */
  #chunks: Uint8Array[] = [];
  #chunksBytes = 0;
  #cancelLinger: (() => void) | undefined;

  constructor(socket: Writable, timers: Timers) {
    this.#socket = socket;
    this.#timers = timers;
    socket.on('drain', () => {
      if (this.#cancelLinger !== undefined) this.#restartLinger();
    });
    socket.on('close', () => this.#cancelLinger?.());
  }

  get heldBytes(): number {
    return this.#writer.heldBytes + this.#chunksBytes + this.#socket.writableLength;
  }

  write(reply: Reply, protocol: Protocol): void {
    if (this.#socket.writable) this.#writer.write(reply, protocol);
  }

  /** Writes replies until the socket's buffer is full. Call it again when the socket has drained. */
  flush(): void {
    const socket = this.#socket;
    if (!socket.writable) {
      this.#writer.take();
      this.#chunks = [];
      this.#chunksBytes = 0;
    }
    while (this.#hasMore && socket.writable && socket.writableLength < socketBytesMax) {
      socket.cork();
      do socket.write(this.#nextPiece());
      while (this.#chunks.length > 0 && socket.writableLength < socketBytesMax);
      socket.uncork();
    }
  }

  /** Closes the socket after the last reply, or cuts it off when the client stops reading. Call it again when the socket has drained. */
  end(): void {
    if (this.#cancelLinger === undefined) this.#restartLinger();
    if (!this.#hasMore) this.#socket.end();
  }

  #restartLinger(): void {
    this.#cancelLinger?.();
    this.#cancelLinger = this.#timers.after(lingerMs, () => this.#socket.destroy());
  }

  get #hasMore(): boolean {
    return this.#chunks.length > 0 || this.#writer.heldBytes > 0;
  }

  #nextPiece(): Uint8Array {
    if (this.#chunks.length === 0) {
      this.#chunksBytes = this.#writer.heldBytes;
      this.#chunks = this.#writer.take().toReversed();
    }
    let piece = this.#chunks.pop()!;
    if (piece.length > socketBytesMax) {
      this.#chunks.push(piece.subarray(socketBytesMax));
      piece = piece.subarray(0, socketBytesMax);
    }
    this.#chunksBytes -= piece.length;
    return piece;
  }
}
