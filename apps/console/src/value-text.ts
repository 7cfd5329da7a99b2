/** Turns a value into text for the editor, and that text back into the same bytes. Both the node and the page run this file. */
import type { Encoding, ValueText } from './api.js';

/** A text field turns a carriage return into a line feed, and hides other control characters and the byte order mark. */
export const fragile = /[^\P{Cc}\t\n]|\ufeff/gu;

const backslash = 0x5c;

/** Returns the first `bytesMax` bytes of the value as text, in the most readable encoding that holds them. */
export function valueText(value: Uint8Array, bytesMax: number): ValueText {
  const head = value.subarray(0, bytesMax);
  const whole = value.includes(0) ? undefined : utf8Of(value);
  if (whole === undefined) return { text: head.toBase64(), encoding: 'base64' };
  // A decoder of streams leaves out a character that the cut has split.
  const text = head.length === value.length ? whole : decoder().decode(head, { stream: true });
  if (text.search(fragile) < 0) return { text, encoding: 'plain' };
  return { text: escapedText(text, fragile), encoding: 'escaped' };
}

/** Returns the value in the given encoding, or undefined if that is `plain` and a text field would change the value. */
export function valueTextIn(encoding: Encoding, value: Uint8Array): ValueText | undefined {
  if (encoding === 'base64') return { text: value.toBase64(), encoding };
  const text = utf8Of(value);
  if (encoding === 'plain') return text?.search(fragile) === -1 ? { text, encoding } : undefined;
  return { text: text === undefined ? escapedBinary(value) : escapedText(text, fragile), encoding };
}

/** @throws SyntaxError if the text is not valid in its encoding */
export function valueFrom({ text, encoding }: ValueText): Uint8Array {
  // Half of a surrogate pair would become another character.
  if (!text.isWellFormed()) throw new SyntaxError('expected text');
  if (encoding === 'base64') {
    try {
      return Uint8Array.fromBase64(text, { lastChunkHandling: 'strict' });
    } catch (cause) {
      throw new SyntaxError('expected Base64', { cause });
    }
  }
  const bytes = new TextEncoder().encode(text);
  return encoding === 'plain' ? bytes : unescapeInPlace(bytes);
}

/** Doubles each backslash, and writes `\xNN` for the bytes of the characters that match the global pattern. */
export function escapedText(text: string, hidden: RegExp): string {
  return text
    .replaceAll('\\', '\\\\')
    .replace(hidden, (character) => hexOf(new TextEncoder().encode(character)));
}

/** Escapes all bytes but the visible ones of ASCII. */
export function escapedBinary(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byteTexts[byte]).join('');
}

export function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}

const byteTexts = Array.from({ length: 256 }, (_, byte) => {
  if (byte === backslash) return '\\\\';
  return byte > 0x20 && byte < 0x7f ? String.fromCharCode(byte) : hexOf(Uint8Array.of(byte));
});

function unescapeInPlace(bytes: Uint8Array): Uint8Array {
  let length = 0;
  for (let at = 0; at < bytes.length; at += 1, length += 1) {
    bytes[length] = bytes[at]!;
    if (bytes[at] !== backslash) continue;
    const escape = String.fromCharCode(bytes[at + 1] ?? 0, bytes[at + 2] ?? 0, bytes[at + 3] ?? 0);
    if (escape.startsWith('\\')) at += 1;
    else if (/^x[\da-fA-F]{2}$/.test(escape)) {
      bytes[length] = parseInt(escape.slice(1), 16);
      at += escape.length;
    } else throw new SyntaxError('expected \\xNN or \\\\ at each backslash');
  }
  return bytes.subarray(0, length);
}

function utf8Of(bytes: Uint8Array): string | undefined {
  try {
    return decoder().decode(bytes);
  } catch {
    return undefined;
  }
}

function decoder() {
  return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
}
