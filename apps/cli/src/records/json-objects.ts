import { IncompleteInputError, UnreadableInputError } from '../errors.js';
import type { Line } from './lines.js';

const quote = 0x22;
const backslash = 0x5c;
const lineFeed = 0x0a;
export const open = 0x7b;
export const close = 0x7d;
const openArray = 0x5b;
const closeArray = 0x5d;
/** The bytes that may stand between objects: white space, commas, the brackets of an array, and a byte order mark. */
const between = new Set([0x20, 0x09, 0x0d, lineFeed, 0x2c, openArray, closeArray, 0xef, 0xbb, 0xbf]);

/**
 * Splits a text into its JSON objects, which may follow each other or stand in an array, and may span any number of lines. Each
 * gets the number of the line on which it begins. Only one object is kept in memory at a time.
 */
export class JsonObjects {
  readonly #bytesMax: number;
  #line: number;
  #objectLine = 0;
  #depth = 0;
  #isInArray = false;
  #isInString = false;
  #isEscaped = false;
  #parts: Uint8Array[] = [];
  #length = 0;

  constructor({ bytesMax, line = 1 }: { readonly bytesMax: number; readonly line?: number }) {
    this.#bytesMax = bytesMax;
    this.#line = line;
  }

  /** Whether an object has begun and not ended yet. */
  get isWithin(): boolean {
    return this.#depth > 0;
  }

  /** @throws UnreadableInputError if the text has anything but objects at its top level */
  *push(chunk: Uint8Array): Generator<Line, void, undefined> {
    let from = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const byte = chunk[at]!;
      if (byte === lineFeed) this.#line += 1;
      if (this.#isInString) {
        if (this.#isEscaped) this.#isEscaped = false;
        else if (byte === backslash) this.#isEscaped = true;
        else if (byte === quote) this.#isInString = false;
      } else if (byte === open) {
        if (this.#depth === 0) {
          from = at;
          this.#objectLine = this.#line;
        }
        this.#depth += 1;
      } else if (this.#depth === 0) {
        if (!between.has(byte)) throw this.#unexpected();
        if (byte === openArray || byte === closeArray) this.#isInArray = byte === openArray;
      } else if (byte === quote) this.#isInString = true;
      else if (byte === close) {
        this.#depth -= 1;
        if (this.#depth === 0) yield this.#finished(chunk.subarray(from, at + 1));
      }
    }
    if (this.#depth > 0) this.#take(chunk.subarray(from));
  }

  /** @throws IncompleteInputError if the text ended within an object or an array */
  end(): void {
    if (this.isWithin) {
      throw new IncompleteInputError(
        `the input ends within the record that begins in line ${this.#objectLine}`,
      );
    }
    if (this.#isInArray) throw new IncompleteInputError('the input ends before the ] that closes its array');
  }

  #take(part: Uint8Array): void {
    this.#length += part.length;
    if (this.#length > this.#bytesMax) this.#parts = [];
    else this.#parts.push(part);
  }

  #finished(last: Uint8Array): Line {
    this.#take(last);
    const bytes = this.#length > this.#bytesMax ? undefined : Buffer.concat(this.#parts);
    this.#parts = [];
    this.#length = 0;
    return { number: this.#objectLine, bytes };
  }

  #unexpected(): UnreadableInputError {
    return new UnreadableInputError(
      `line ${this.#line}: a record is expected, a JSON object like {"key":"k","value":"v"}`,
    );
  }
}
