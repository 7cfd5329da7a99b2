import { FrameReader, type FrameReaderOptions } from './frame-reader.js';

/** A request message, or a part of one that is a message by itself. */
export interface RequestPart {
  readonly message: Buffer;
  /** In operations of a session, each of which takes a few microseconds. */
  readonly cost: number;
}

export interface InboxOptions extends Omit<FrameReaderOptions, 'onMessage'> {
  /** Default: each message is one part. */
  readonly partsOf?: ((message: Buffer) => Iterator<RequestPart, void>) | undefined;
}

/** A call takes about as long as so many operations of a session. */
const messageCost = 32;

/** Decompressing and reading so many bytes takes as long as one operation. */
export const bytesPerCost = 1024;

/** The memory of a chunk beside its bytes: a caller can send one byte at a time. */
const chunkOverheadBytes = 256;

/** What has arrived for one call and was not handled yet. Nothing is decompressed or decoded before it is asked for. */
export class Inbox {
  /** Of the chunks that wait. */
  waitingBytes = 0;
  readonly #reader: FrameReader;
  readonly #partsOf: InboxOptions['partsOf'];
  readonly #chunks: Buffer[] = [];
  /** In the first chunk. */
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

  get isWithinMessage(): boolean {
    return this.#reader.isWithinMessage;
  }

  add(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#chunks.push(chunk);
    this.waitingBytes += chunk.length + chunkOverheadBytes;
  }

  /**
   * Undefined: no whole message is there.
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
    this.#parts ??= this.#partsOf?.(message);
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
