import { expect, it } from '@jest/globals';

import { bugNamed, drawPlan, runPlan } from '../src/index.js';
import { pairsToSearch } from '../src/runner/search-bug.js';

/** Returns the first run in which the bug causes a defect. */
async function runUntilDefect(name: string) {
  const bug = { ...bugNamed(name)!, checker: 'defect' } as const;
  for (const [profile, seed] of pairsToSearch(bug)) {
    const result = await runPlan(drawPlan(seed, { profile }), { bug, readable: true });
    if (result.violations.some(({ checker }) => checker === 'defect')) return result;
  }
  throw new Error(`the bug ${name} causes a defect in no seed`);
}

it.each([
  ['scan-from-one-replica', 'a page is merged from a read quorum'],
  ['prepare-replaces-intent', 'only a settle changes a key that has an intent'],
])(
  'the bug %s breaks an invariant, which is logged and fails the run',
  async (name, invariant) => {
    const { violations, trace } = await runUntilDefect(name);
    expect(violations[0]).toMatchObject({ checker: 'defect', message: expect.stringContaining(invariant) });
    expect(trace.find(({ text }) => text.startsWith('error: '))?.text).toContain(invariant);
  },
  600_000,
);
