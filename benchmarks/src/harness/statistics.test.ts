import { describe, expect, it } from '@jest/globals';

import { quantile, ratios } from './statistics.js';

describe('quantile', () => {
  it.each([
    [[30, 4, 100], 0.5, 30],
    [[4, 1, 2, 3], 0.5, 2.5],
    [[9, 8, 7, 6, 5, 4, 3, 2, 1], 0.25, 3],
    [[3, 1, 2], 0, 1],
    [[3, 1, 2], 1, 3],
    [[7], 0.99, 7],
    [[], 0.5, NaN],
  ])('of %j at %d is %d', (values, share, expected) => {
    expect(quantile(values, share)).toBe(expected);
  });
});

describe('ratios', () => {
  it('do not change when one round ran on a machine half as fast', () => {
    expect(ratios([30, 15], [10, 5])).toEqual([3, 3]);
  });
});
