import { describe, expect, it } from '@jest/globals';

import { drawPlan, runPlan } from '../src/index.js';

describe('a hard day', () => {
  it('has an operator who recovers, as doctor advises', async () => {
    const drawn = drawPlan(2, { profile: 'lost-majority', nodes: 6 });
    const gone = { id: 0, atMs: 3_000, durationMs: 0, target: 0, other: 0, amount: 0.5 };
    const faults = [{ ...gone, kind: 'staged-machines-gone' } as const];
    const { violations, recoveries, trace } = await runPlan(
      { ...drawn, faults, safetyMs: 8_000 },
      { readable: true },
    );
    expect(violations).toEqual([]);
    expect(recoveries).toBeGreaterThan(0);
    expect(trace.findLast(({ who, text }) => who === 'operator' && text.includes('service'))?.text).toBe(
      'full service is back',
    );
  }, 120_000);
});
