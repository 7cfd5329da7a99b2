import { expect, it } from '@jest/globals';

import { bugSeeds } from '../src/bugs/bug-seeds.js';
import { bugNamed, drawPlan, runPlan } from '../src/index.js';

it.each([
  ['scan-from-one-replica', 'a page is merged from a read quorum'],
  ['prepare-replaces-intent', 'only a settle changes a key that has an intent'],
])(
  'the bug %s breaks an invariant, which is logged and fails the run',
  async (name, invariant) => {
    const [profile, seed] = bugSeeds[name]!;
    const plan = drawPlan(seed, { profile });
    const bug = { ...bugNamed(name)!, checker: 'defect' } as const;
    const { violations, trace } = await runPlan(plan, { bug, readable: true });
    expect(violations[0]).toMatchObject({ checker: 'defect', message: expect.stringContaining(invariant) });
    expect(trace.find(({ text }) => text.startsWith('error: '))?.text).toContain(invariant);
  },
  60_000,
);
