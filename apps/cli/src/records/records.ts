import { close, JsonObjects, open } from './json-objects.js';
import { type Line, readLines } from './lines.js';
import { peek } from './peek.js';
import { utf8Of } from './utf8.js';

/**
 * Matches once enough of a text is there to tell its format. The group captures the start of an array, or of an object that
 * spans several lines. Any other text is read line by line.
 */
const beginning = /^[\s\xef\xbb\xbf]*(?:(\[|\{[ \t\r]*\n)|\{[ \t\r]*\S|[^\s{[\xef\xbb\xbf])/;

/** A text that begins with more white space than this is read as lines. Without a bound, blank input would fill the memory. */
const headBytesMax = 64 * 1024;

/**
 * Yields the records of an import in groups. They may stand one on each line or in an array, and the text may be UTF-8, or UTF-16 with a
 * byte order mark.
 */
export async function* readRecords(
  input: AsyncIterable<Uint8Array>,
  { bytesMax }: { readonly bytesMax: number },
): AsyncGenerator<Iterable<Line>, void, undefined> {
  const beginningOf = (head: Buffer) => beginning.exec(head.toString('latin1', 0, headBytesMax));
  const { head, chunks } = await peek(
    utf8Of(input),
    (head) => head.length >= headBytesMax || beginningOf(head) !== null,
  );
  if (beginningOf(head)?.[1] === undefined) {
    for await (const lines of readLines(chunks, { lineBytesMax: bytesMax }))
      yield objectsOfEach(lines, bytesMax);
    return;
  }
  const objects = new JsonObjects({ bytesMax });
  for await (const chunk of chunks) yield objects.push(chunk);
  objects.end();
}

function* objectsOfEach(lines: Iterable<Line>, bytesMax: number): Generator<Line, void, undefined> {
  for (const line of lines) {
    if (line.record !== undefined || isOneObject(line)) yield line;
    else yield* objectsOf(line, bytesMax);
  }
}

/** A quick test that recognises most lines with a single object, without parsing them byte by byte. */
function isOneObject({ bytes, isCut }: Line): boolean {
  return isCut !== true && bytes?.[0] === open && bytes.at(-1) === close && !bytes.includes(open, 1);
}

/**
 * Yields the objects of a line, which is usually one. Files that were joined have two on a line if the first ended without a
 * line feed.
 */
function* objectsOf(line: Line, bytesMax: number): Generator<Line, void, undefined> {
  const { number, bytes } = line;
  if (bytes === undefined) return yield { number, bytes };
  const objects = new JsonObjects({ bytesMax, line: number });
  // Only the first object is kept, because a line may hold millions.
  let first: Line | undefined;
  let count = 0;
  try {
    for (const object of objects.push(bytes)) {
      first ??= object;
      count += 1;
    }
  } catch {
    return yield { number, bytes }; // The parser of records will say what is wrong with the line.
  }
  // A last line without a line feed stays marked as cut only if its object is open.
  if (objects.isWithin) yield line;
  else if (count > 1) yield* new JsonObjects({ bytesMax, line: number }).push(bytes);
  else if (first !== undefined) yield first;
  else if (Buffer.from(bytes).toString().trim() !== '') yield { number, bytes };
}
