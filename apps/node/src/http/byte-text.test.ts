import { expect, it } from '@jest/globals';

import { consolePreviewBytesMax } from '../limits.js';
import { escaped, keyText, previewOf } from './byte-text.js';
import { keyIn } from './fields.js';

const unescaped = (key: string): Buffer => keyIn({ key, isEscaped: true });
const binary = (text: string): Buffer => Buffer.from(text, 'latin1');

it.each([
  ...['a b', 'C:\\x41', '<b>é</b>', '日本語', '葛\u{e0100}', 'می\u200cخواهم', 'ශ්\u200dරී'],
  ...['t:❤️', '👩‍💻', '👩🏽‍💻', '🏳️‍🌈', '1️⃣', '🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}'],
])('shows %j as it is, as a key and as a value', (key) => {
  expect(keyText(Buffer.from(key))).toEqual({ key });
  expect(previewOf(Buffer.from(key))).toBe(key);
});

it.each([
  [Buffer.from('é\n\\'), 'é\\x0a\\\\'],
  [Buffer.from(' a b '), '\\x20a b\\x20'],
  [Buffer.from('a\u00a0\u202e'), 'a\\xc2\\xa0\\xe2\\x80\\xae'],
  [Buffer.from('\ufeffa'), '\\xef\\xbb\\xbfa'],
  [Buffer.from('ad\u200dmin1\ufe0f'), 'ad\\xe2\\x80\\x8dmin1\\xef\\xb8\\x8f'],
  [Buffer.from('❤️\n'), '❤️\\x0a'],
  [binary('a\xff\\\0'), 'a\\xff\\\\\\x00'],
])('escapes a key that cannot be read or typed, and finds it again: %j', (bytes, key) => {
  expect(keyText(bytes)).toEqual({ key, isEscaped: true });
  expect(unescaped(key)).toEqual(bytes);
});

it('finds every key of two bytes again', () => {
  const keys = Array.from({ length: 65_536 }, (_, number) => Buffer.of(number >> 8, number & 0xff));
  expect(keys.filter((key) => !unescaped(escaped(key)).equals(key))).toEqual([]);
});

it.each(['\\', '\\n', '\\x4', '\\xg0'])('refuses the escape %j', (text) => {
  expect(() => unescaped(text)).toThrow('key: expected \\xNN or \\\\ at each backslash');
});

it('previews a value on one line, and never shows half of a character', () => {
  expect(previewOf(Buffer.from('{\n  "a": "\u001b"\n}\n'))).toBe('{ "a": "\\x1b" }');
  expect(previewOf(binary('\x89PNG'))).toBe('\\x89PNG');
  const head = 'a'.repeat(consolePreviewBytesMax - 1);
  expect(previewOf(Buffer.from(`${head}é`))).toBe(`${head}…`);
});
