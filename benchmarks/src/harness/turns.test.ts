import { describe, expect, it } from '@jest/globals';

import { inTurns } from './turns.js';

describe('inTurns', () => {
  it('begins each round with the next side, and keeps the results of each side together', async () => {
    let calls = '';
    const sides = ['a', 'b', 'c'].map((name) => () => (calls += name).length);
    expect(await inTurns(sides, 2)).toEqual([
      [1, 6],
      [2, 4],
      [3, 5],
    ]);
    expect(calls).toBe('abcbca');
  });
});
