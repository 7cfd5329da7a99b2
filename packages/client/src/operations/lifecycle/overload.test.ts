import { expect, it } from '@jest/globals';

import { Overload } from './overload.js';

it.each([
  { isUpdate: true, slowestMs: 0, leftMs: 1_300, isShed: true },
  { isUpdate: true, slowestMs: 0, leftMs: 2_600, isShed: false },
  { isUpdate: true, slowestMs: 400, leftMs: 1_300, isShed: false },
  { isUpdate: true, slowestMs: 500, leftMs: 1_300, isShed: true },
  { isUpdate: false, slowestMs: 0, leftMs: 1_300, isShed: false },
])('under load, a write is held back if its time may not suffice at its node: %j', (facts) => {
  const overload = new Overload({ delayedMs: () => 0 } as never, {} as never);
  const attempt = {
    isWrite: true,
    isUpdate: facts.isUpdate,
    isUnderLoad: true,
    bounds: { timeoutMs: 5_000 },
    window: { slowestMs: () => facts.slowestMs },
    endsAtMs: facts.leftMs,
    loopDelayBeforeMs: 0,
  };
  expect(overload.sheds(attempt as never, 0)).toBe(facts.isShed);
});
