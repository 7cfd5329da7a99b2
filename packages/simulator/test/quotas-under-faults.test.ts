import { expect, it } from '@jest/globals';

import { drawPlan, runPlan } from '../src/index.js';

it.each(['quotas', 'quotas-members'] as const)(
  'the profile %s reaches its quotas, loses no write, and leaves the replicas equal',
  async (profile) => {
    const { violations, trace } = await runPlan(drawPlan(1, { profile }), { readable: true });
    expect(violations).toEqual([]);
    expect(trace.some(({ text }) => text.includes('a quota is full'))).toBe(true);
  },
  300_000,
);
