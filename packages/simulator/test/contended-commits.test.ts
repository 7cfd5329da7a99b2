import { expect, it } from '@jest/globals';

import { drawPlan } from '../src/plan/draw-plan.js';
import { runPlan } from '../src/runner/run-plan.js';

it('a lasting burst of commits on the same keys keeps its rate, and hurts no other client', async () => {
  const plan = drawPlan(32, { profile: 'overload' });
  const overload = { ...plan.overload!, kind: 'contended-commit', calmInFlight: 4 } as const;
  expect(overload).toMatchObject({ clients: 20, factor: 100, isClosedLoop: true });
  expect((await runPlan({ ...plan, overload })).violations).toEqual([]);
});
