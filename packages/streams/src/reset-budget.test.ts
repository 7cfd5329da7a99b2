import { expect, it } from '@jest/globals';

import { ResetBudget } from './reset-budget.js';

/** The bound when the last of 1,000 calls begins. Each has ended before the next one. */
function boundAfterCalls({ everyMs, mayBeReset }: { everyMs: number; mayBeReset: boolean }): number {
  const budget = new ResetBudget();
  let bound = 0;
  for (let calls = 0; calls < 1_000; calls += 1) {
    bound = budget.callBegan(calls * everyMs);
    budget.callEnded(calls * everyMs, { mayBeReset });
  }
  return bound;
}

it('counts finished calls that may be reset, unless they come slower than nghttp2 forgives them', () => {
  expect(boundAfterCalls({ everyMs: 0, mayBeReset: true })).toBe(1_000);
  expect(boundAfterCalls({ everyMs: 0, mayBeReset: false })).toBe(1);
  expect(boundAfterCalls({ everyMs: 31, mayBeReset: true })).toBe(1);
});

it('never forgives a call that is still open', () => {
  const budget = new ResetBudget();
  expect([0, 60_000, 120_000].map((nowMs) => budget.callBegan(nowMs))).toEqual([1, 2, 3]);
});
