import { KvError } from '@kv/errors';

/**
 * The text of a file as editors and shells save it: UTF-8 or UTF-16, with a byte order mark or without, with any line ends.
 *
 * @param name of the file, for the message
 * @throws KvError `invalid-argument` for another encoding: guessing it would change what the file says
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
