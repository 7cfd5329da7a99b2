import { TextDecoder } from 'node:util';

import { KvError } from '@kv/errors';

/**
 * Decodes a text file as editors and shells save it: UTF-8 or UTF-16, with or without a byte order mark, with
 * any line endings.
 *
 * @param name the file's name, for the error message
 * @throws KvError `invalid-argument` for another encoding, since a guess could change the text
 */
export function savedText(bytes: Uint8Array, name: string): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes).replaceAll(/\r\n?/g, '\n');
  } catch (cause) {
    throw new KvError('invalid-argument', `${name}: expected text in UTF-8 or UTF-16`, { cause });
  }
}

function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
