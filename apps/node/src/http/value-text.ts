/** Turns a value into text for the console's editor, and that text back into the same bytes. */
import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';

import type { ValueText } from '@kv/console';
import { KvError } from '@kv/errors';

import { hexOf, unescaped } from './byte-text.js';

/** A text field turns a carriage return into a line feed, and hides other control characters and the byte order mark. */
const fragile = /[^\P{Cc}\t\n]|\ufeff/gu;

/** Returns the first `bytesMax` bytes of the value as text. */
export function valueText(value: Buffer, bytesMax: number): ValueText {
  const head = value.subarray(0, bytesMax);
  if (!isUtf8(value) || value.includes(0)) return { text: head.toString('base64'), encoding: 'base64' };
  // The decoder leaves out a character that the cut has split.
  const text = new StringDecoder().write(head);
  if (text.search(fragile) < 0) return { text, encoding: 'plain' };
  return {
    text: text.replaceAll('\\', '\\\\').replace(fragile, (character) => hexOf(Buffer.from(character))),
    encoding: 'escaped',
  };
}

/** @throws KvError `invalid-argument` if the text is not valid in its encoding */
export function valueFrom({ text, encoding }: ValueText): Buffer {
  switch (encoding) {
    case 'plain':
      return Buffer.from(text);
    case 'escaped':
      return unescaped(text, 'value');
    case 'base64': {
      const value = Buffer.from(text, 'base64');
      // Node's decoder skips what it does not understand, so a typo would store other bytes.
      if (value.toString('base64') !== text.replace(/\s/g, ''))
        throw new KvError('invalid-argument', 'value: expected Base64');
      return value;
    }
  }
}
