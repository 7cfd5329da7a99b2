import { expect, test } from '@jest/globals';

import { Parser } from './parser.js';

const ping = '*1\r\n$4\r\nPING\r\n';
const chunkOf = (text: string): Buffer => Buffer.alloc(text.length, text);
const padding = '*0\r\n'.repeat(10_000);

test('a small command counts as the whole buffer that it keeps in memory, once for all its commands', () => {
  const parser = new Parser();
  parser.push(chunkOf(padding + ping + ping));

  const counted = [1, 2].map(() => parser.next() && parser.commandBytes);

  expect(counted[0]).toBeGreaterThan(padding.length);
  expect(counted[1]).toBeLessThan(1000);
});

test('an unfinished command counts with its empty words, and with a buffer that an earlier command has left it', () => {
  const parser = new Parser();
  parser.push(chunkOf(`${padding}${ping}*9999\r\n$0\r\n\r\n`));
  parser.next();
  parser.next();
  parser.push(chunkOf('$0\r\n\r\n'));
  parser.next();
  expect(parser.heldBytes).toBeGreaterThan(padding.length);

  parser.push(chunkOf('$0\r\n\r\n'.repeat(9000)));
  parser.next();
  expect(parser.heldBytes).toBeGreaterThan(9000 * 100);
});
