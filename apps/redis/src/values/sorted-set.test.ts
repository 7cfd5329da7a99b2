import { expect, test } from '@jest/globals';

import { encode } from './encoding.js';
import { compareScored, SortedSet } from './sorted-set.js';

test.each([1, 20, 500])('a sorted set has the right order and size after every %d changes', (changes) => {
  const set = new SortedSet();
  const scores = new Map<string, number>();
  let state = 1;
  const below = (bound: number): number => (state = (state * 48_271) % 2_147_483_647) % bound;

  for (let round = 0; round < 30; round += 1) {
    for (let change = 0; change < changes; change += 1) {
      const member = `m${below(100)}`;
      const score = below(20);
      if (below(4) === 0) {
        set.delete(member);
        scores.delete(member);
      } else {
        set.set({ member, score });
        scores.set(member, score);
      }
    }
    const sorted = [...scores].map(([member, score]) => ({ member, score })).sort(compareScored);
    if (round % 3 === 0) {
      const popped = sorted.splice(0, 1);
      expect(set.remove(0, 1)).toEqual(popped);
      for (const { member } of popped) scores.delete(member);
    }

    expect(set.size).toBe(sorted.length);
    expect(set.sorted).toEqual(sorted);
    expect(set.storedBytes).toBe(encode('zset', set.items()).length);
  }
});
