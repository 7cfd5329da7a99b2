import { expect, it } from '@jest/globals';

import { valueFrom, valueText } from './value-text.js';

it.each([
  ['a\\b\n\t"👩‍💻" ', 'plain', 'a\\b\n\t"👩‍💻" '],
  ['a\\b\r\nc\rd', 'escaped', 'a\\\\b\\x0d\nc\\x0dd'],
  ['\ufeffé', 'escaped', '\\xef\\xbb\\xbfé'],
  ['a\0', 'base64', 'YQA='],
])('offers the value %j for editing as %s', (value, encoding, text) => {
  expect(valueText(Buffer.from(value), Infinity)).toEqual({ text, encoding });
});

it('finds every value of two bytes again after a text field has changed its line ends', () => {
  const values = Array.from({ length: 65_536 }, (_, number) => Buffer.of(number >> 8, number & 0xff));
  const changed = values.filter((value) => {
    const { text, encoding } = valueText(value, Infinity);
    return !valueFrom({ text: text.replace(/\r\n?/g, '\n'), encoding }).equals(value);
  });
  expect(changed).toEqual([]);
});

it('never shows half of a character', () => {
  expect(valueText(Buffer.from('aé'), 2).text).toBe('a');
});

it.each(['hello, world', 'YQA', 'YQ==YQ=='])('refuses %j as Base64', (text) => {
  expect(() => valueFrom({ text, encoding: 'base64' })).toThrow('expected Base64');
});
