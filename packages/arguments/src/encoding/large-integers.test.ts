import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { withoutRounding } from './large-integers.js';

const rewrite = (stored: string, next = JSON.stringify(JSON.parse(stored))) =>
  withoutRounding(next, { bytes: Buffer.from(stored), dropUnknownFields: false });

it.each([
  ['{"id":9007199254740993}', 'value.id'],
  ['{"note":"a \\" 1","ids":[1, -1152921504606846976]}', 'value.ids[1]'],
  ['123456789012345678901234567890', 'value'],
])('refuses to round the integer in %s', (stored, place) => {
  expect(() => rewrite(stored)).toThrow(`${place}: the stored integer is too large`);
});

it('refuses to store the rounded integer as a string, but lets an update remove it', () => {
  expect(() => rewrite('{"id":9007199254740993}', '{"id":"9007199254740992"}')).toThrow('value.id');
  expect(rewrite('{"id":9007199254740993}', '{"id":1}')).toBe('{"id":1}');
});

it('lets an update remove the integer beside a long fraction', () => {
  const next = JSON.stringify({ total: 0.1 + 0.2 });
  expect(rewrite('{"id":9007199254740993}', next)).toBe(next);
});

it('passes long strings of digits, fractions, and every number that JavaScript has written', async () => {
  expect(rewrite('["9007199254740993",0.10000000000000001]')).toBe('["9007199254740993",0.1]');
  const number = fc.oneof(
    fc.double({ noNaN: true }),
    fc.bigInt().map(Number),
    fc.bigInt(0n, 2n ** 64n).map(Number),
  );
  await fc.assert(
    fc.property(fc.array(number), (numbers) => {
      expect(rewrite(JSON.stringify(numbers))).toBe(JSON.stringify(numbers));
    }),
  );
});
