import { ProtocolError } from './errors.js';

/** Matches one word: unquoted characters, and then an optional quoted part, which must end the word. */
const word = /([^ \t\r\n"']*)(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')?(?=[ \t\r\n]|$)/sy;
const blanks = /[ \t\r\n]*/y;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/**
 * Splits an inline command into words at whitespace, with quotes and escapes as in redis-cli.
 *
 * @throws ProtocolError
 */
export function splitInline(line: Buffer): Buffer[] {
  const text = line.toString('latin1');
  const words: Buffer[] = [];
  for (let at = afterBlanks(text, 0); at < text.length; at = afterBlanks(text, word.lastIndex)) {
    word.lastIndex = at;
    const match = word.exec(text);
    if (match === null) throw new ProtocolError('unbalanced quotes in request');
    const [, plain = '', doubleQuoted = '', singleQuoted = ''] = match;
    words.push(Buffer.from(plain + unescape(doubleQuoted) + singleQuoted.replaceAll("\\'", "'"), 'latin1'));
  }
  return words;
}

function afterBlanks(text: string, at: number): number {
  blanks.lastIndex = at;
  blanks.test(text);
  return blanks.lastIndex;
}

function unescape(text: string): string {
  return text.replace(/\\(?:x([\da-fA-F]{2})|(.))/gs, (_, hex: string | undefined, letter: string) =>
    hex === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(parseInt(hex, 16)),
  );
}
