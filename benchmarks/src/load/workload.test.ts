import { describe, expect, it } from '@jest/globals';

import { defaultLoad, type Load } from './load.js';
import { createWorkload } from './workload.js';

function draw(changed: Partial<Load>): { isGet: boolean; key: number }[] {
  const { nextIsGet, nextKeyIndex } = createWorkload({
    ...defaultLoad,
    workload: 'mixed',
    keys: 50,
    ...changed,
  });
  return Array.from({ length: 5_000 }, () => ({ isGet: nextIsGet(), key: nextKeyIndex() }));
}

describe('createWorkload', () => {
  it('draws the same operations for every system', () => {
    expect(draw({})).toEqual(draw({}));
  });

  it.each([
    ['put', 0],
    ['get', 1],
    ['mixed', 0.8],
    ['read-heavy', 0.95],
    ['write-heavy', 0.05],
  ] as const)('gives the workload %s a share of %d gets', (workload, share) => {
    const drawn = draw({ workload });
    expect(Math.abs(drawn.filter(({ isGet }) => isGet).length / drawn.length - share)).toBeLessThan(0.03);
  });

  it.each(['uniform', 'zipf'] as const)('covers all keys and no others: %s', (keyOrder) => {
    const keys = draw({ keyOrder }).map(({ key }) => key);
    expect([...new Set(keys)].sort((a, b) => a - b)).toEqual(Array.from({ length: 50 }, (_, index) => index));
  });

  it('has few hot keys with zipf, none with uniform', () => {
    const hottest = (keyOrder: 'zipf' | 'uniform'): number => {
      const counts = new Map<number, number>();
      for (const { key } of draw({ keyOrder, keys: 1000 })) counts.set(key, (counts.get(key) ?? 0) + 1);
      return Math.max(...counts.values());
    };
    expect(hottest('zipf')).toBeGreaterThan(300);
    expect(hottest('uniform')).toBeLessThan(50);
  });
});
