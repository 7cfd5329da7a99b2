import type { RecordLine } from '../record-line.js';
import { UsualLineReader } from './usual-line.js';

/** One line of input, without its line ending. */
export interface Line {
  /** Lines are numbered from 1. */
  readonly number: number;
  /** The bytes are undefined if the line was too long, because they were dropped as they came. */
  readonly bytes: Uint8Array | undefined;
  /** Set if the input ends within this line. */
  readonly isCut?: true;
  /** A usual line of an export has its record in place of its bytes. */
  readonly record?: RecordLine;
}

const lineFeed = 0x0a;
const carriageReturn = 0x0d;

/**
 * Splits bytes at line ends, and yields the lines that end in each chunk. Blank lines are counted and left
 * out. The lines are made on demand, which spares the garbage collector, so take all those of a chunk before
 * you ask for the next.
 */
export async function* readLines(
  chunks: AsyncIterable<Uint8Array>,
  { lineBytesMax }: { readonly lineBytesMax: number },
): AsyncGenerator<Iterable<Line>, void, undefined> {
  const reader = new UsualLineReader();
  let number = 1;
  let parts: Uint8Array[] = [];
  let length = 0;

  function take(part: Uint8Array): void {
    length += part.length;
    if (length > lineBytesMax) parts = [];
    else parts.push(part);
  }
  function finish(): Line | undefined {
    const isTooLong = length > lineBytesMax;
    const bytes = isTooLong
      ? undefined
      : withoutReturn(parts.length === 1 ? parts[0]! : Buffer.concat(parts));
    const line = { number, bytes };
    number += 1;
    parts = [];
    length = 0;
    return bytes?.length === 0 ? undefined : line;
  }
  function* linesOf(chunk: Uint8Array): Generator<Line, void, undefined> {
    let from = 0;
    for (let end = chunk.indexOf(lineFeed); end !== -1; end = chunk.indexOf(lineFeed, from)) {
      const record = length === 0 && end - from <= lineBytesMax ? reader.read(chunk, from, end) : undefined;
      if (record === undefined) take(chunk.subarray(from, end));
      from = end + 1;
      const line = record === undefined ? finish() : { number: number++, bytes: undefined, record };
      if (line !== undefined) yield line;
    }
    if (from < chunk.length) take(chunk.subarray(from));
  }

  for await (const chunk of chunks) yield linesOf(chunk);
  const last = finish();
  if (last !== undefined) yield [{ ...last, isCut: true }];
}

function withoutReturn(line: Uint8Array): Uint8Array {
  return line.at(-1) === carriageReturn ? line.subarray(0, -1) : line;
}
