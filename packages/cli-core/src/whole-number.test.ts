import { expect, it } from '@jest/globals';

import { wholeNumber } from './whole-number.js';

it('takes the numbers at both ends of its range', () => {
  expect(['1', '09'].map(wholeNumber({ min: 1, max: 9 }))).toEqual([1, 9]);
});

it.each(['0', '10', '', ' 1', '1.0', '1e0', '0x1', '+1'])('refuses %j, and names the range', (text) => {
  expect(() => wholeNumber({ min: 1, max: 9 })(text)).toThrow('A whole number from 1 to 9 is needed.');
});

it('refuses a number that would be rounded', () => {
  expect(() => wholeNumber({ min: 0 })('9007199254740993')).toThrow('of at least 0');
});
