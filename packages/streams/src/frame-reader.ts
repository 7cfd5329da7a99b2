/** Reads what `encodeFramed` of @kv/proto writes. The prefix of each message is described there. */
import { internalStatus, resourceExhaustedStatus } from './status.js';

const prefixBytes = 5;

export class UnreadableFrame extends Error {
  /** The gRPC status, as a number of google.rpc.Code. */
  readonly status: number;

  constructor(reason: string, status: number) {
    super(reason);
    this.status = status;
  }
}

export interface FrameReaderOptions {
  readonly bytesMax: number;
  /** Gets a view of each message, which is never overwritten. If it throws, `push` throws. */
  readonly onMessage: (message: Buffer) => void;
  /** Without this function a compressed message is an error. */
  readonly decompress?: ((message: Buffer) => Buffer) | undefined;
}

/** Splits a stream of chunks into messages, wherever the chunks begin and end. */
export class FrameReader {
  readonly #options: FrameReaderOptions;
  readonly #prefix = Buffer.alloc(prefixBytes);
  #isCompressed = false;
  #prefixFilled = 0;
  #message: Buffer | undefined;
  #messageFilled = 0;

  constructor(options: FrameReaderOptions) {
    this.#options = options;
  }

  /** Whether a message has arrived only in part. */
  get isWithinMessage(): boolean {
    return this.#prefixFilled > 0 || this.#message !== undefined;
  }

  /** The memory that is allocated for an incomplete message. */
  get reservedBytes(): number {
    return this.#message?.length ?? 0;
  }

  /** The bytes of an incomplete message that have arrived. */
  get arrivedBytes(): number {
    return this.#message === undefined ? 0 : this.#messageFilled;
  }

  /** @throws UnreadableFrame if a message cannot be read or is larger than `bytesMax`. The stream is unusable after that. */
  push(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) at += this.pushSome(chunk, at);
  }

  /** Reads from `at` on, at most to the end of one message. Returns how many bytes it read. @throws as `push` */
  pushSome(chunk: Buffer, at: number): number {
    if (this.#message !== undefined) return this.#fillMessage(this.#message, chunk, at);
    if (this.#prefixFilled === 0 && chunk.length - at >= prefixBytes) return this.#whole(chunk, at);
    return this.#fillPrefix(chunk, at);
  }

  /** Handles the usual case without a copy: the whole message is within one chunk. */
  #whole(chunk: Buffer, at: number): number {
    const length = this.#checkedLength(chunk, at);
    const end = at + prefixBytes + length;
    if (end > chunk.length) {
      this.#begin(length);
      return prefixBytes;
    }
    this.#finish(chunk.subarray(at + prefixBytes, end));
    return end - at;
  }

  #fillPrefix(chunk: Buffer, at: number): number {
    const copied = chunk.copy(this.#prefix, this.#prefixFilled, at);
    this.#prefixFilled += copied;
    if (this.#prefixFilled === prefixBytes) {
      this.#prefixFilled = 0;
      this.#begin(this.#checkedLength(this.#prefix, 0));
    }
    return copied;
  }

  #begin(length: number): void {
    this.#message = Buffer.allocUnsafeSlow(length);
    this.#messageFilled = 0;
    if (length === 0) this.#finish(this.#message);
  }

  #fillMessage(message: Buffer, chunk: Buffer, at: number): number {
    const copied = chunk.copy(message, this.#messageFilled, at);
    this.#messageFilled += copied;
    if (this.#messageFilled === message.length) this.#finish(message);
    return copied;
  }

  #finish(message: Buffer): void {
    this.#message = undefined;
    this.#options.onMessage(this.#isCompressed ? this.#options.decompress!(message) : message);
  }

  #checkedLength(bytes: Buffer, at: number): number {
    const length = bytes.readUInt32BE(at + 1);
    const { bytesMax, decompress } = this.#options;
    this.#isCompressed = bytes[at] !== 0;
    if (this.#isCompressed && decompress === undefined) {
      throw new UnreadableFrame('a message is compressed', internalStatus);
    }
    if (length > bytesMax) {
      const reason = `a message has ${length} bytes, at most ${bytesMax} are accepted`;
      throw new UnreadableFrame(reason, resourceExhaustedStatus);
    }
    return length;
  }
}
