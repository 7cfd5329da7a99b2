import { expect, test } from '@jest/globals';

import { parseSize } from './size.js';

test.each([
  ['1048576', 2 ** 20],
  ['100B', 100],
  ['512MiB', 2 ** 29],
  ['512Mi', 2 ** 29],
  ['2G', 2e9],
  ['2gb', 2e9],
  ['1.5 GiB', 1.5 * 2 ** 30],
  ['64k', 64_000],
  ['1Ti', 2 ** 40],
])('the size %s has %d bytes', (text, bytes) => {
  expect(parseSize(text)).toBe(bytes);
});

test.each(['', 'G', '1.5', '1.5B', '-1G', '1e9', '1,5G', '2iB', '2GG', '2 gigs', '99999999T'])(
  '%j is no size',
  (text) => {
    expect(parseSize(text)).toBeUndefined();
  },
);
