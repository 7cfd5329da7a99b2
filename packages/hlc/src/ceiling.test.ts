import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { agreedMsOf, ceilingOf } from './ceiling.js';
import { physicalMs, timestampOf } from './timestamp.js';

const nowMs = Date.UTC(2089, 0, 1);

it('covers its time, and gives back the agreed time or a slightly earlier one', async () => {
  await fc.assert(
    fc.property(fc.nat(4_095), fc.oneof(fc.nat(10_000), fc.nat(nowMs)), (counter, aheadMs) => {
      const time = timestampOf(nowMs, counter);
      const ceiling = ceilingOf(time, nowMs - aheadMs);
      expect(ceiling).toBeGreaterThanOrEqual(time);
      expect(physicalMs(ceiling)).toBeLessThanOrEqual(nowMs + 1);
      expect(agreedMsOf(ceiling)).toBeLessThanOrEqual(nowMs - aheadMs);
      expect(agreedMsOf(ceiling)).toBeGreaterThanOrEqual(nowMs - aheadMs * 1.016 - 3);
    }),
  );
});

it('takes a ceiling of an earlier release for agreed', () => {
  expect(agreedMsOf(timestampOf(nowMs, 7))).toBe(nowMs);
});
