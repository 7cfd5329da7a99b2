import { copiedBytesMax } from '../limits.js';
import { bulk, flatten, inResp2, isArray, type Reply } from './reply.js';

export type Protocol = 2 | 3;

const chunkBytes = 16 * 1024;

/** Encodes replies, and collects them until they are sent together. */
export class Writer {
  #chunks: Uint8Array[] = [];
  #chunksBytes = 0;
  /** The bytes between `#start` and `#end` have been written, but not yet moved to `#chunks`. */
  #buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;
  readonly #share: (value: Uint8Array) => Uint8Array;

  /** @param share gets each value that is too long to be copied, and returns an equal one, which becomes a chunk of its own */
  constructor(share = (value: Uint8Array) => value) {
    this.#share = share;
  }

  get heldBytes(): number {
    return this.#chunksBytes + this.#end - this.#start;
  }

  write(reply: Reply, protocol: Protocol): void {
    if (reply === null) this.#line(protocol === 3 ? '_' : '$-1');
    else if (typeof reply === 'string') this.#text(reply);
    else if (typeof reply !== 'object') this.#line(`:${reply}`);
    else if (ArrayBuffer.isView(reply)) this.#bulk(reply);
    else if (isArray(reply)) this.#aggregate(`*${reply.length}`, reply, protocol);
    else if ('status' in reply) this.#line(`+${oneLine(reply.status)}`);
    else if ('error' in reply) this.#line(`-${oneLine(reply.error)}`);
    else if ('nullArray' in reply) this.#line(protocol === 3 ? '_' : '*-1');
    else if ('pushes' in reply)
      for (const push of reply.pushes)
        this.#aggregate(`${protocol === 3 ? '>' : '*'}${push.length}`, push, protocol);
    else if (protocol === 2) this.write(inResp2(reply), protocol);
    else if ('double' in reply) this.#line(`,${reply.double}`);
    else if ('pairs' in reply) this.write(reply.pairs, protocol);
    else if ('set' in reply) this.#aggregate(`~${reply.set.length}`, reply.set, protocol);
    else this.#aggregate(`%${reply.map.length}`, flatten(reply.map), protocol);
  }

  /** Removes and returns the bytes of all replies that were written since the last call. */
  take(): readonly Uint8Array[] {
    this.#cut();
    const chunks = this.#chunks;
    this.#chunks = [];
    this.#chunksBytes = 0;
    return chunks;
  }

  #aggregate(header: string, elements: readonly Reply[], protocol: Protocol): void {
    this.#line(header);
    for (const each of elements) this.write(each, protocol);
  }

  #text(text: string): void {
    if (text.length > copiedBytesMax) {
      this.#bulk(bulk(text));
      return;
    }
    this.#line(`$${text.length}`);
    this.#line(text);
  }

  #bulk(bytes: Uint8Array): void {
    this.#line(`$${bytes.length}`);
    if (bytes.length > copiedBytesMax) {
      this.#cut();
      this.#add(this.#share(bytes));
    } else {
      this.#reserve(bytes.length);
      this.#buffer.set(bytes, this.#end);
      this.#end += bytes.length;
    }
    this.#line('');
  }

  #line(text: string): void {
    this.#reserve(text.length + 2);
    const buffer = this.#buffer;
    let end = this.#end;
    // Most lines have a few characters, for which a call of Buffer.write costs more than the loop.
    for (let at = 0; at < text.length; at += 1) buffer[end++] = text.charCodeAt(at);
    buffer[end++] = 0x0d;
    buffer[end++] = 0x0a;
    this.#end = end;
  }

  #reserve(bytes: number): void {
    if (this.#end + bytes <= this.#buffer.length) return;
    this.#cut();
    this.#buffer = Buffer.allocUnsafe(Math.max(chunkBytes, bytes));
    this.#start = this.#end = 0;
  }

  #cut(): void {
    if (this.#end > this.#start) this.#add(this.#buffer.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  #add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#chunksBytes += chunk.length;
  }
}

/** Statuses and errors can quote a client's bytes. A line break in them would begin a reply that nobody asked for. */
function oneLine(text: string): string {
  return text.replace(/[\r\n]|[^\0-\xff]/g, ' ');
}
