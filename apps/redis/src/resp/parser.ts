import { commandBytesMax, lineBytesMax, wordOverheadBytes, wordsMax } from '../limits.js';
import { ProtocolError } from './errors.js';
import { splitInline } from './inline.js';

const lf = 0x0a;
const cr = 0x0d;
const dollar = 0x24;
const asterisk = 0x2a;
const minus = 0x2d;
const zero = 0x30;

/** The longest header of an array or a bulk string, including its type marker and line break. */
const headerBytesMax = 32;
/** A bulk string gets its whole buffer once this share has arrived. Its header alone must not make the gateway allocate megabytes. */
const trustedShare = 1 / 16;
const nothing = Buffer.alloc(0);

/**
 * Splits a connection's input into commands: arrays of bulk strings, or inline commands. The work is linear in the input, however it is
 * divided into chunks. The words are views of the input, which is never overwritten. So a word keeps its whole buffer in memory, and each
 * buffer is counted for the first command that has a word in it.
 */
export class Parser {
  /** The memory that is kept alive by the command that `next` returned last. */
  commandBytes = 0;
  /** The size that the unfinished command has announced so far, with the overhead of its words. */
  announcedBytes = 0;
  /** The unparsed input lies between `#start` and `#end`. The buffer may have free space after it. */
  #buffer: Buffer = nothing;
  #start = 0;
  #end = 0;
  /** The number of bytes after `#start` that have already been searched for a line break. */
  #searched = 0;
  /** The size of the memory behind `#buffer`, or 0 once it has been counted for a command. */
  #uncountedBytes = 0;

  // These fields describe the array that is being parsed.
  #words: Buffer[] = [];
  #wordsLeft = 0;
  #bytes = 0;
  #memoryBytes = 0;
  #bulkLength: number | undefined;

  get heldBytes(): number {
    // The first word of an unfinished command may lie in a buffer that was counted for an earlier command.
    const firstBytes = this.#words[0]?.buffer.byteLength ?? 0;
    return this.#buffer.length + Math.max(firstBytes, this.#memoryBytes);
  }

  /** The name of the unfinished command, once it has arrived. */
  get firstWord(): Buffer | undefined {
    return this.#words[0];
  }

  push(chunk: Buffer): void {
    const left = this.#end - this.#start;
    if (left === 0) {
      this.#use(chunk, chunk.length);
      return;
    }
    if (this.#end + chunk.length > this.#buffer.length) {
      const wholeBytes = (this.#bulkLength ?? Infinity) + 2;
      const wantedBytes = left >= wholeBytes * trustedShare ? wholeBytes : 2 * left;
      const grown = Buffer.allocUnsafeSlow(Math.max(left, wantedBytes) + chunk.length);
      this.#buffer.copy(grown, 0, this.#start, this.#end);
      this.#use(grown, left);
    }
    this.#end += chunk.copy(this.#buffer, this.#end);
  }

  /**
   * Returns the words of the next command, which has at least one. Returns `undefined` if the command is incomplete, or if its
   * `announcedBytes` exceed `bytesMax`.
   *
   * @throws ProtocolError, after which the parser must not be used again
   */
  next(bytesMax = Infinity): Buffer[] | undefined {
    while (this.#wordsLeft === 0) {
      if (this.#start === this.#end) {
        this.#use(nothing, 0);
        return undefined;
      }
      if (this.#buffer[this.#start] === asterisk) {
        if (!this.#beginArray()) return undefined;
      } else {
        const words = this.#inline(bytesMax);
        if (words?.length !== 0) return words;
      }
    }
    while (this.#wordsLeft > 0) if (!this.#takeBulk(bytesMax)) return undefined;
    const words = this.#words;
    this.#words = [];
    this.commandBytes = this.#memoryBytes;
    this.#bytes = this.#memoryBytes = this.announcedBytes = 0;
    return words;
  }

  #use(buffer: Buffer, end: number): void {
    this.#buffer = buffer;
    this.#start = 0;
    this.#end = end;
    this.#uncountedBytes = buffer === nothing ? 0 : buffer.buffer.byteLength;
  }

  #beginArray(): boolean {
    const count = this.#header('invalid multibulk length');
    if (count === undefined) return false;
    if (count > wordsMax) throw new ProtocolError(`a command may have ${wordsMax} words, not ${count}`);
    // Redis ignores an empty or a null array.
    this.#wordsLeft = Math.max(count, 0);
    this.announcedBytes = this.#wordsLeft * wordOverheadBytes;
    return true;
  }

  #takeBulk(bytesMax: number): boolean {
    this.#bulkLength ??= this.#bulkHeader();
    if (this.#bulkLength === undefined || this.announcedBytes > bytesMax) return false;
    const end = this.#start + this.#bulkLength;
    if (end + 2 > this.#end) return false;
    if (this.#buffer[end] !== cr || this.#buffer[end + 1] !== lf) {
      throw new ProtocolError('a bulk string is longer than its length says');
    }
    this.#words.push(this.#buffer.subarray(this.#start, end));
    this.#bytes += this.#bulkLength;
    this.#memoryBytes += wordOverheadBytes + this.#uncountedBytes;
    this.#uncountedBytes = 0;
    this.#wordsLeft -= 1;
    this.#bulkLength = undefined;
    this.#start = end + 2;
    return true;
  }

  #bulkHeader(): number | undefined {
    if (this.#start === this.#end) return undefined;
    const mark = this.#buffer[this.#start]!;
    if (mark !== dollar) throw new ProtocolError(`expected '$', got '${String.fromCharCode(mark)}'`);
    const length = this.#header('invalid bulk length');
    if (length === undefined) return undefined;
    if (length < 0) throw new ProtocolError('invalid bulk length');
    if (this.#bytes + length > commandBytesMax) {
      throw new ProtocolError(`a command may have ${commandBytesMax} bytes, and this one has more`);
    }
    this.announcedBytes += length;
    return length;
  }

  /** Consumes the header at `#start` and returns its number, or returns `undefined` if the header is incomplete. */
  #header(problem: string): number | undefined {
    const buffer = this.#buffer;
    const isNegative = this.#start + 1 < this.#end && buffer[this.#start + 1] === minus;
    const first = this.#start + (isNegative ? 2 : 1);
    let value = 0;
    for (let at = first; at < this.#end; at += 1) {
      const digit = buffer[at]! - zero;
      if (digit >= 0 && digit <= 9 && at - this.#start < headerBytesMax) {
        value = value * 10 + digit;
        continue;
      }
      if (buffer[at] !== cr || at === first) throw new ProtocolError(problem);
      if (at + 1 === this.#end) return undefined;
      if (buffer[at + 1] !== lf) throw new ProtocolError(problem);
      this.#start = at + 2;
      return isNegative ? -value : value;
    }
    return undefined;
  }

  /** Parses an inline command. Returns an empty array for a blank line. */
  #inline(bytesMax: number): Buffer[] | undefined {
    const input = this.#buffer.subarray(this.#start, this.#end);
    const length = input.indexOf(lf, this.#searched);
    if ((length < 0 ? input.length : length) > lineBytesMax)
      throw new ProtocolError('too big inline request');
    this.#searched = length < 0 ? input.length : 0;
    if (length < 0) return undefined;
    const words = splitInline(input.subarray(0, length));
    this.announcedBytes = length + words.length * wordOverheadBytes;
    if (this.announcedBytes > bytesMax) return undefined;
    this.#start += length + 1;
    this.commandBytes = this.announcedBytes;
    this.announcedBytes = 0;
    return words;
  }
}
