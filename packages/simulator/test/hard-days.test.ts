import { describe, expect, it } from '@jest/globals';

import { drawPlan, runPlan, runSeed } from '../src/index.js';

describe('a hard day', () => {
  it.each([
    [17, 'full'],
    [21, 'lost-majority'],
    [30, 'upkeep'],
  ])(
    'ends in full service, and in the same way twice: seed %i, %s',
    async (seed, profile) => {
      const report = await runSeed(seed, { twice: true });
      expect(report).toMatchObject({ profile, violations: [] });
      expect(report.changes).toBeGreaterThan(0);
    },
    240_000,
  );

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
