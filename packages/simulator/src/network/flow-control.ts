/**
 * The flow control of an HTTP/2 stream. The server sends until a window of bytes is unread, so a slow reader holds it up only after
 * that. The reader reports the total that it has read, because its reports may overtake each other.
 */
import { asBuffer } from './bytes.js';
import type { IncomingCall } from './rpc.js';

/**
 * The usual window equals the client's `sessionWindowBytes`. A real export is far larger than that, and a simulated one is tiny. So its
 * window is tiny too, or no slow reader would keep an image open.
 */
function windowBytesOf(path: string): number {
  return path === 'kv.Export' ? 64 : 4 * 1024 * 1024;
}

export class ReaderWindow {
  readonly #windowBytes: number;
  readonly #tell: (message: Uint8Array) => void;
  #readBytes = 0;
  #toldBytes = 0;

  constructor(path: string, tell: (message: Uint8Array) => void) {
    this.#windowBytes = windowBytesOf(path);
    this.#tell = tell;
  }

  /** Like nghttp2, it reports when half of the window has been read. */
  read(bytes: number): void {
    this.#readBytes += bytes;
    if (this.#readBytes - this.#toldBytes < this.#windowBytes / 2) return;
    this.#toldBytes = this.#readBytes;
    const message = Buffer.alloc(8);
    message.writeDoubleBE(this.#readBytes);
    this.#tell(message);
  }
}

export class SenderWindow {
  readonly #windowBytes: number;
  readonly #signal: AbortSignal;
  #sentBytes = 0;
  #readBytes = 0;
  #wake = (): void => undefined;

  constructor(call: IncomingCall) {
    this.#windowBytes = windowBytesOf(call.method);
    this.#signal = call.signal;
    this.#signal.addEventListener('abort', () => this.#wake());
    call.onFurther((message) => {
      this.#readBytes = Math.max(this.#readBytes, asBuffer(message).readDoubleBE());
      if (!this.isClosed) this.#wake();
    });
  }

  get isClosed(): boolean {
    return this.#sentBytes - this.#readBytes >= this.#windowBytes && !this.#signal.aborted;
  }

  sent(bytes: number): void {
    this.#sentBytes += bytes;
  }

  opened(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }
}
