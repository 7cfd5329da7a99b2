/** Keys and values are bytes. This is how the console shows them on one line, and how it names a key that cannot be typed. */
import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';

import { escapedBinary, escapedText, hexOf, type KeyText } from '@kv/console';

import { consolePreviewBytesMax } from '../limits.js';

/** These scripts spell words with the zero-width joiner and non-joiner. */
const joiningScripts = 'Arab Syrc Nkoo Mong Deva Beng Guru Gujr Orya Taml Telu Knda Mlym Sinh Mymr Khmr'
  .split(' ')
  .map((script) => `\\p{Script_Extensions=${script}}`)
  .join('');

/** Each pattern matches an invisible character in a place where it shapes the visible ones. */
const shaping = [
  // A variation selector chooses the form of an emoji, a keycap or an ideograph.
  String.raw`(?<=\p{Extended_Pictographic})[\ufe0e\ufe0f]`,
  String.raw`(?<=[\d#*])\ufe0f\u20e3`,
  String.raw`(?<=\p{Ideographic})\p{Variation_Selector}`,
  // A joiner combines emoji, and tags name the region of a flag.
  String.raw`(?<=[\p{Extended_Pictographic}\p{Emoji_Modifier}]\ufe0f?)\u200d`,
  String.raw`(?<=\u{1f3f4}[\u{e0020}-\u{e007e}]{0,6})[\u{e0020}-\u{e007f}]`,
  String.raw`(?<=[${joiningScripts}])[\u200c\u200d]`,
  // Persian also sets a non-joiner between a foreign word and its suffix.
  String.raw`(?<=[\p{L}\p{N}])\u200c(?=\p{Script=Arab})`,
].join('|');

/** Matches characters that are invisible, look like a space, break the line or reorder the text, and a space at either end. */
const unseen = new RegExp(
  String.raw`(?!${shaping})[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]|[^\P{Z} ]|^ | $`,
  'gu',
);

export function keyText(key: Buffer): KeyText {
  const text = key.toString();
  return isUtf8(key) && text.search(unseen) < 0 ? { key: text } : { key: escaped(key), isEscaped: true };
}

export function escaped(bytes: Buffer): string {
  return isUtf8(bytes) ? escapedText(bytes.toString(), unseen) : escapedBinary(bytes);
}

/** Returns the start of a value for display. White space is folded, so the text cannot be turned back into the value. */
export function previewOf(value: Buffer): string {
  const head = value.subarray(0, consolePreviewBytesMax);
  // The decoder leaves out a character that the cut has split.
  const text = isUtf8(value)
    ? withUnseenEscaped(
        new StringDecoder()
          .write(head)
          .replace(/[ \t\r\n]+/g, ' ')
          .trim(),
      )
    : escapedBinary(head);
  return head.length < value.length ? `${text}…` : text;
}

function withUnseenEscaped(text: string): string {
  return text.replace(unseen, (character) => hexOf(Buffer.from(character)));
}
