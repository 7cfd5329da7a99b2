import { expect, it } from '@jest/globals';

import { savedText } from './saved-text.js';

it.each([
  ['UTF-8', Buffer.from('a: é\nb\n')],
  ['a byte order mark and CRLF', Buffer.from('\ufeffa: é\r\nb\r\n')],
  ['UTF-16 as PowerShell writes it', Buffer.from('\ufeffa: é\r\nb\r\n', 'utf16le')],
  ['UTF-16, big-endian', Buffer.from('\ufeffa: é\rb\r', 'utf16le').swap16()],
])('reads a file with %s', (_, bytes) => {
  expect(savedText(bytes, 'f')).toBe('a: é\nb\n');
});

it.each([
  ['a legacy encoding', Buffer.from('a: é\n', 'latin1')],
  ['UTF-16 without a byte order mark', Buffer.from('a: b\n', 'utf16le')],
  ['big-endian UTF-16 without a byte order mark', Buffer.from('a: b\n', 'utf16le').swap16()],
  ['UTF-16 that ends within a character', Buffer.from('\ufeffa: b', 'utf16le').subarray(0, -1)],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
])('refuses a file in %s', (_, bytes) => {
  expect(() => savedText(bytes, 'f')).toThrow(
    'f: expected text in UTF-8, or in UTF-16 with a byte order mark',
  );
});

it('names the line at which UTF-16 was appended to UTF-8', () => {
  const bytes = Buffer.concat([Buffer.from('a\r\nb\r\n'), Buffer.from('c\r\n', 'utf16le')]);
  expect(() => savedText(bytes, 'f')).toThrow('line 3 has zero bytes');
});
