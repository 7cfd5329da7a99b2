import { expect, it } from '@jest/globals';

import { savedText } from './saved-text.js';

it.each([
  ['UTF-8', Buffer.from('a: é\nb\n')],
  ['a byte order mark and CRLF', Buffer.from('\ufeffa: é\r\nb\r\n')],
  ['UTF-16 as PowerShell writes it', Buffer.from('\ufeffa: é\r\nb\r\n', 'utf16le')],
  ['UTF-16, big-endian and unmarked', Buffer.from('a: é\rb\r', 'utf16le').swap16()],
])('reads a file with %s', (_, bytes) => {
  expect(savedText(bytes, 'f')).toBe('a: é\nb\n');
});

it('refuses to guess a legacy encoding', () => {
  expect(() => savedText(Buffer.from('a: é\n', 'latin1'), 'f')).toThrow('f: expected text in UTF-8');
});
