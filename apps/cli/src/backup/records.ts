import { close, JsonObjects, open } from './json-objects.js';
import { type Line, readLines } from './lines.js';
import { peek } from './peek.js';
import { utf8Of } from './utf8.js';

/** What a text begins with that is no line of NDJSON: an array, or an object on several lines. Otherwise a line begins. */
const beginning = /^[\s\xef\xbb\xbf]*(?:(\[|\{[ \t\r]*\n)|\{[ \t\r]*\S|[^\s{[\xef\xbb\xbf])/;

/** A text that begins with more white space than this is read as lines. Without a bound, blank input would fill the memory. */
const headBytesMax = 64 * 1024;

/** The records of an import as people have them: one a line, or in an array, also in UTF-16, and with byte order marks. */
export async function* readRecords(
  input: AsyncIterable<Uint8Array>,
  { bytesMax }: { readonly bytesMax: number },
): AsyncGenerator<Line, void, undefined> {
  const beginningOf = (head: Buffer) => beginning.exec(head.toString('latin1', 0, headBytesMax));
  const { head, chunks } = await peek(
    utf8Of(input),
    (head) => head.length >= headBytesMax || beginningOf(head) !== null,
  );
  if (beginningOf(head)?.[1] === undefined) {
    for await (const line of readLines(chunks, { lineBytesMax: bytesMax })) {
      if (isOneObject(line)) yield line;
      else yield* objectsOf(line, bytesMax);
    }
    return;
  }
  const objects = new JsonObjects({ bytesMax });
  for await (const chunk of chunks) yield* objects.push(chunk);
  objects.end();
}

/** Says it quickly of most lines, without going through their bytes one by one. */
function isOneObject({ bytes, isCut }: Line): boolean {
  return isCut !== true && bytes?.[0] === open && bytes.at(-1) === close && !bytes.includes(open, 1);
}

/** Mostly one. Files that were joined have two on a line if the first ended without a line feed. */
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
    return yield { number, bytes }; // Its parser says what is wrong with it.
  }
  // A last line without a line feed stays marked as cut only if its object is open.
  if (objects.isWithin) yield line;
  else if (count > 1) yield* new JsonObjects({ bytesMax, line: number }).push(bytes);
  else if (first !== undefined) yield first;
  else if (Buffer.from(bytes).toString().trim() !== '') yield { number, bytes };
}
