import type { Writable } from 'node:stream';

import type { DelayTimers } from '@kv/arguments';

import { lingerMs, socketBytesMax } from '../limits.js';
import type { Reply } from '../resp/reply.js';
import { type Protocol, Writer } from '../resp/writer.js';
import type { HeldValues } from './shared-values.js';

/** The replies that a client has not read. The socket gets them piece by piece, because a TLS socket copies all that it is given. */
export class Output {
  readonly #socket: Writable;
  readonly #timers: DelayTimers;
  readonly #values: HeldValues;
  readonly #writer = new Writer((value) => this.#share(value));
  /** The chunks that were taken from the writer, in reverse order, so that `pop` returns the next one. */
  #chunks: Uint8Array[] = [];
  #chunksBytes = 0;
  /** The socket has got this many bytes of the next chunk. */
  #offset = 0;
  /** The part of `heldBytes` that lies in shared values. */
  #sharedBytes = 0;
  #cancelLinger: (() => void) | undefined;

  constructor(socket: Writable, timers: DelayTimers, values: HeldValues) {
    this.#socket = socket;
    this.#timers = timers;
    this.#values = values;
    socket.on('drain', () => {
      if (this.#cancelLinger !== undefined) this.#restartLinger();
    });
    socket.on('close', () => this.#cancelLinger?.());
  }

  get heldBytes(): number {
    return this.#writer.heldBytes + this.#chunksBytes + this.#socket.writableLength;
  }

  /** The memory beside that of the shared values. It includes the encrypted copy that a TLS socket makes. */
  get ownBytes(): number {
    const copiedBytes = 'encrypted' in this.#socket ? this.#socket.writableLength : 0;
    return Math.max(0, this.heldBytes - this.#sharedBytes) + copiedBytes;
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
    // A socket emits `drain` only after it has reached its high-water mark.
    const bytesMax = Math.max(socketBytesMax, socket.writableHighWaterMark);
    while (this.#hasMore && socket.writable && socket.writableLength < bytesMax) {
      socket.cork();
      do this.#writePiece();
      while (this.#chunks.length > 0 && socket.writableLength < bytesMax);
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

  #share(given: Uint8Array): Uint8Array {
    const value = this.#values.intern(given);
    this.#values.retain(value);
    this.#sharedBytes += value.length;
    return value;
  }

  #writePiece(): void {
    if (this.#chunks.length === 0) {
      this.#chunksBytes = this.#writer.heldBytes;
      this.#chunks = this.#writer.take().toReversed();
    }
    const chunk = this.#chunks.at(-1)!;
    const end = this.#offset + socketBytesMax;
    const piece = chunk.length > socketBytesMax ? chunk.subarray(this.#offset, end) : chunk;
    const isLast = end >= chunk.length;
    if (isLast) this.#chunks.pop();
    this.#offset = isLast ? 0 : end;
    this.#chunksBytes -= piece.length;
    if (!this.#values.isShared(chunk)) {
      this.#socket.write(piece);
      return;
    }
    this.#socket.write(piece, () => {
      this.#sharedBytes -= piece.length;
      if (isLast) this.#values.release(chunk);
    });
  }
}
