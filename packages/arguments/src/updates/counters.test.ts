import { describe, expect, it } from '@jest/globals';

import { addToCounter, checkedBy, counterMax, counterMin, sumAsNumber } from './counters.js';

describe('a counter', () => {
  const add = (text: string, by: bigint): string => String(addToCounter(Buffer.from(text), by));

  it('reaches both ends of 64 bits, and passes neither', () => {
    expect(add('0', counterMax)).toBe('9223372036854775807');
    expect(add('0', counterMin)).toBe('-9223372036854775808');
    expect(() => add('1', counterMax)).toThrow(/overflow/);
    expect(() => add('-1', counterMin)).toThrow(/overflow/);
  });

  it.each(['', '1.5', '+1', '01', '-0', ' 1', '1\n', '9223372036854775808'])('cannot be %j', (text) => {
    expect(() => add(text, 0n)).toThrow(/not a decimal integer/);
  });

  it.each([
    [0.5, /an integer is needed/],
    [NaN, /an integer is needed/],
    [2 ** 53, /a bigint is needed/],
    ['1', /not string/],
    [{ ttlMs: 5 }, /options come third/],
  ])('is not incremented by %p', (by, message) => {
    expect(() => checkedBy(by)).toThrow(message);
  });

  it('is never rounded to a number', () => {
    expect(sumAsNumber(1n - 2n ** 53n, 'not-applied')).toBe(Number.MIN_SAFE_INTEGER);
    expect(() => sumAsNumber(-(2n ** 53n), 'not-applied')).toThrow(/nothing was written/);
  });
});
