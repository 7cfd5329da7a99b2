import { JsonObjects } from './json-objects.js';
import { type Line, readLines } from './lines.js';
import { utf8Of } from './utf8.js';

/** What a text begins with that is no line of NDJSON: an array, or an object on several lines. Otherwise a line begins. */
const beginning = /^[\s\xef\xbb\xbf]*(?:(\[|\{[ \t\r]*\n)|\{[ \t\r]*\S|[^\s{[\xef\xbb\xbf])/;

/** The records of an import as people have them: one a line, or in an array, also in UTF-16, and with byte order marks. */
export async function* readRecords(
  input: AsyncIterable<Uint8Array>,
  { bytesMax }: { readonly bytesMax: number },
): AsyncGenerator<Line, void, undefined> {
  const chunks = utf8Of(input)[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  let begins: RegExpExecArray | null = null;
  while (begins === null) {
    const step = await chunks.next();
    if (step.done === true) break;
    head = Buffer.concat([head, step.value]);
    begins = beginning.exec(head.toString('latin1'));
  }
  async function* whole(): AsyncGenerator<Uint8Array, void, undefined> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  if (begins?.[1] === undefined) {
    for await (const line of readLines(whole(), { lineBytesMax: bytesMax })) yield* objectsOf(line, bytesMax);
    return;
  }
  const objects = new JsonObjects({ bytesMax });
  for await (const chunk of whole()) yield* objects.push(chunk);
  objects.end();
}

/** Mostly one. Files that were joined have two on a line if the first ended without a line feed. */
function objectsOf(line: Line, bytesMax: number): readonly Line[] {
  if (line.bytes === undefined) return [line];
  const objects = new JsonObjects({ bytesMax, line: line.number });
  try {
    const found = [...objects.push(line.bytes)];
    objects.end();
    if (found.length > 0) return found;
    const isBlank = Buffer.from(line.bytes).toString().trim() === '';
    return isBlank ? [] : [line];
  } catch {
    return [line]; // Whoever reads it says what is wrong with it.
  }
}
