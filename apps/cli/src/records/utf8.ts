import { TextDecoder } from 'node:util';

/** Windows and PowerShell write UTF-16. It is recognised by its byte order mark, or by the zero byte in its first character. */
const utf16Beginnings = [
  { label: 'utf-16le', bytes: [0xff, 0xfe] },
  { label: 'utf-16be', bytes: [0xfe, 0xff] },
  { label: 'utf-16le', bytes: [undefined, 0] },
  { label: 'utf-16be', bytes: [0, undefined] },
] as const;

/** Converts UTF-16 text to UTF-8, and passes any other input on unchanged. */
export async function* utf8Of(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  let head: Uint8Array | undefined = new Uint8Array(0);
  let decoder: TextDecoder | undefined;
  for await (let chunk of chunks) {
    if (head !== undefined) {
      chunk = Buffer.concat([head, chunk]);
      if (chunk.length < 2) {
        head = chunk;
        continue;
      }
      head = undefined;
      const begins = utf16Beginnings.find(({ bytes }) =>
        bytes.every((byte, index) => byte === undefined || byte === chunk[index]),
      );
      decoder = begins === undefined ? undefined : new TextDecoder(begins.label);
    }
    yield decoder === undefined ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
  if (head !== undefined) yield head;
  if (decoder !== undefined) yield Buffer.from(decoder.decode());
}
