import { FrameReader, type FrameReaderOptions } from './frame-reader.js';

/** A request message, or a part of one that is a message by itself. */
export interface RequestPart {
  readonly message: Buffer;
  /** The cost of handling the part. Its unit is one operation of a session, which takes a few microseconds. */
  readonly cost: number;
}

export interface InboxOptions extends Omit<FrameReaderOptions, 'onMessage'> {
  /** Splits a message into parts. By default, and if it is short, a message is one part. */
  readonly partsOf?: ((message: Buffer) => Iterator<RequestPart, void>) | undefined;
}

/** A call takes about as long as this many operations of a session. */
const messageCost = 32;

/** A message of up to this size cannot hold much more work than `messageCost`. */
const shortBytesMax = 256;

/** Decompressing and reading this many bytes takes as long as one operation. */
export const bytesPerCost = 1024;

/** The memory that a chunk takes in addition to its bytes. It matters because a caller can send one byte at a time. */
const chunkOverheadBytes = 256;

/** Holds what has arrived for one call and is not handled yet. Nothing is decompressed or decoded before it is asked for. */
export class Inbox {
  /** The memory of the chunks that wait to be read. */
  waitingBytes = 0;
  readonly #reader: FrameReader;
  readonly #partsOf: InboxOptions['partsOf'];
  readonly #chunks: Buffer[] = [];
  /** The read position in the first chunk. */
  #at = 0;
  /** The message whose parts are being taken. */
  #message: Buffer | undefined;
  #parts: Iterator<RequestPart, void> | undefined;
  #decompressionCost = 0;

  constructor({ bytesMax, decompress, partsOf }: InboxOptions) {
    this.#partsOf = partsOf;
    this.#reader = new FrameReader({
      bytesMax,
      onMessage: (message) => (this.#message = message),
      decompress:
        decompress &&
        ((compressed) => {
          const message = decompress(compressed);
          this.#decompressionCost = message.length / bytesPerCost;
          return message;
        }),
    });
  }

  get heldBytes(): number {
    return this.waitingBytes + this.#reader.reservedBytes + (this.#message?.length ?? 0);
  }

  /** The size of the message that has arrived in part, or 0. */
  get arrivingBytes(): number {
    return this.#reader.reservedBytes;
  }

  get isWithinMessage(): boolean {
    return this.#reader.isWithinMessage;
  }

  add(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.waitingBytes += chunk.length + chunkOverheadBytes;
  }

  /**
   * Returns the next part, or `undefined` if no whole message has arrived.
   *
   * @throws UnreadableFrame, and whatever `partsOf` throws
   */
  next(): RequestPart | undefined {
    for (;;) {
      const part = this.#nextOfMessage();
      if (part !== undefined) return this.#withDecompression(part);
      const chunk = this.#chunks[0];
      if (chunk === undefined) return undefined;
      this.#at += this.#reader.pushSome(chunk, this.#at);
      if (this.#at < chunk.length) continue;
      this.#chunks.shift();
      this.waitingBytes -= chunk.length + chunkOverheadBytes;
      this.#at = 0;
    }
  }

  #nextOfMessage(): RequestPart | undefined {
    const message = this.#message;
    if (message === undefined) return undefined;
    if (message.length > shortBytesMax) this.#parts ??= this.#partsOf?.(message);
    const next = this.#parts?.next();
    if (next !== undefined && next.done !== true) return next.value;
    this.#message = undefined;
    this.#parts = undefined;
    return next === undefined ? { message, cost: messageCost } : undefined;
  }

  #withDecompression(part: RequestPart): RequestPart {
    if (this.#decompressionCost === 0) return part;
    const cost = part.cost + this.#decompressionCost;
    this.#decompressionCost = 0;
    return { message: part.message, cost };
  }
}
