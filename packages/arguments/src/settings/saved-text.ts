import { TextDecoder } from 'node:util';

import { KvError } from '@kv/errors';

const encodingsByMark: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/**
 * Decodes a text file as editors and shells save it: UTF-8, or UTF-16 with a byte order mark, with any line endings.
 *
 * @param name the file's name, for the error message
 * @throws KvError `invalid-argument` for another encoding, since a guess could change the text
 */
export function savedText(bytes: Uint8Array, name: string): string {
  const expectation = `${name}: expected text in UTF-8, or in UTF-16 with a byte order mark`;
  let text: string;
  try {
    text = decoderFor(bytes).decode(bytes);
  } catch (cause) {
    throw new KvError('invalid-argument', expectation, { cause });
  }
  const lines = text.split(/\r\n?|\n/);
  // UTF-16 without a mark can be valid UTF-8, in which every second character is zero.
  const line = 1 + lines.findIndex((each) => each.includes('\0'));
  if (line > 0) throw new KvError('invalid-argument', `${expectation}, but line ${line} has zero bytes`);
  return lines.join('\n');
}

/** Returns a decoder for the encoding that a text's byte order mark names, or else for UTF-8. By default it throws on invalid bytes. */
export function decoderFor(beginning: Uint8Array, options = { fatal: true }): TextDecoder {
  const mark = Buffer.from(beginning.subarray(0, 2)).toString('hex');
  return new TextDecoder(encodingsByMark[mark] ?? 'utf-8', options);
}
