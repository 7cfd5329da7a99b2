/**
 * Reads the lines that a `SeriesWriter` has written. Their checksum was right, so they need no checks. Up to half of them are replaced by
 * later ones, and most texts have no escapes. So a line is parsed as JSON only where that is needed, which halves the cost of reading.
 */
import { parseBytes, type RecordLine } from '../record-line.js';
import { backslash, hasAt, keyStart, quote, valueStart } from '../records/line-bytes.js';
import { UsualLineReader, UsualRecord } from '../records/usual-line.js';
import type { StoredMark } from './files.js';

const lineFeed = 0x0a;
const markStart = Buffer.from('{"atMs":');
const tombstoneEnd = Buffer.from('"tombstone":true}');

const reader = new UsualLineReader();

export class StoredLine {
  readonly #text: Buffer;
  /** The line lies between these offsets. `end` is that of its line feed. */
  readonly start: number;
  readonly #end: number;

  constructor(text: Buffer, start: number, end: number) {
    this.#text = text;
    this.start = start;
    this.#end = end;
  }

  /** Returns undefined for the line of a key. */
  mark(): StoredMark | undefined {
    return hasAt(this.#text, markStart, this.start) ? (this.#fields() as unknown as StoredMark) : undefined;
  }

  key(): Uint8Array {
    return this.#plainKey() ?? parseBytes('key', this.#fields());
  }

  isTombstone(): boolean {
    return hasAt(this.#text, tombstoneEnd, this.#end - tombstoneEnd.length);
  }

  /** The record of a key that is gone has no value. */
  record(): RecordLine {
    const usual = this.#plainRecord() ?? reader.read(this.#text, this.start, this.#end);
    if (usual !== undefined) return usual;
    const fields = this.#fields();
    const key = parseBytes('key', fields);
    if (fields['tombstone'] === true) return { key, value: undefined, expiresAtMs: undefined };
    return {
      key,
      value: parseBytes('value', fields),
      expiresAtMs: fields['expiresAtMs'] as number | undefined,
    };
  }

  #fields(): Record<string, unknown> {
    return JSON.parse(this.#text.toString('utf8', this.start, this.#end)) as Record<string, unknown>;
  }

  /** Returns views of the key and the value, unless the line has an escape, base64 or an expiry. */
  #plainRecord(): RecordLine | undefined {
    const key = this.#plainKey();
    if (key === undefined) return undefined;
    const keyEnd = this.start + keyStart.length + key.length;
    if (!hasAt(this.#text, valueStart, keyEnd)) return undefined;
    // Only the closing quote and brace follow the value of a line without an expiry.
    const start = keyEnd + valueStart.length;
    if (this.#text.indexOf(quote, start) !== this.#end - 2) return undefined;
    const value = this.#text.subarray(start, this.#end - 2);
    return value.includes(backslash) ? undefined : new UsualRecord(key, value, undefined);
  }

  /** Returns the key, unless it has an escape or is in base64. */
  #plainKey(): Buffer | undefined {
    if (!hasAt(this.#text, keyStart, this.start)) return undefined;
    const text = this.#text;
    const start = this.start + keyStart.length;
    let end = start;
    while (text[end] !== quote && text[end] !== backslash) end += 1;
    return text[end] === quote ? text.subarray(start, end) : undefined;
  }
}

/** Yields the lines of a file's text, the last one first. */
export function* linesBackwards(text: Buffer): Generator<StoredLine, void> {
  for (let end = text.length - 1, start; end > 0; end = start - 1) {
    start = text.lastIndexOf(lineFeed, end - 1) + 1;
    yield new StoredLine(text, start, end);
  }
}
