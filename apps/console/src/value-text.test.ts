import { expect, it } from '@jest/globals';

import { valueFrom, valueText, valueTextIn } from './value-text.js';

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
    return !value.equals(valueFrom({ text: text.replace(/\r\n?/g, '\n'), encoding }));
  });
  expect(changed).toEqual([]);
});

it('never shows half of a character', () => {
  expect(valueText(Buffer.from('aé'), 2).text).toBe('a');
});

it.each(['hello, world', 'YQA', 'YQ==YQ=='])('refuses %j as Base64', (text) => {
  expect(() => valueFrom({ text, encoding: 'base64' })).toThrow('expected Base64');
});

it.each([
  [Buffer.from('é\\\n'), 'é\\\n', 'é\\\\\n', 'w6lcCg=='],
  [Buffer.from('a\r\0'), undefined, 'a\\x0d\\x00', 'YQ0A'],
  [Buffer.of(0x61, 0xff, 0x5c), undefined, 'a\\xff\\\\', 'Yf9c'],
])('gives %j in each encoding that holds it', (value, ...expected) => {
  const texts = (['plain', 'escaped', 'base64'] as const).map((encoding) => valueTextIn(encoding, value));
  expect(texts.map((each) => each?.text)).toEqual(expected);
  for (const each of texts.filter((text) => text !== undefined))
    expect(Buffer.from(valueFrom(each))).toEqual(value);
});

it.each(['a\\', '\\n', '\\x4', '\\xzz'])('refuses %j as escaped text', (text) => {
  expect(() => valueFrom({ text, encoding: 'escaped' })).toThrow('at each backslash');
});
