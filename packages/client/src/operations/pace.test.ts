import { describe, expect, it } from '@jest/globals';

import { manyUnderWayMax } from '../limits.js';
import { type Load, Pace } from './pace.js';

const nothing: Load = { operations: 0, bytes: 0 };

/** Returns how many small operations the pace lets run at once. */
function widthOf(pace: Pace): number {
  let operations = 0;
  while (pace.hasRoomBeside({ operations, bytes: 0 }, nothing)) operations += 1;
  return operations;
}

describe('the pace of many operations', () => {
  it('is as fast as nodes answer soon, up to a bound', () => {
    const pace = new Pace({ operations: 65_536, bytes: 2 ** 27 });
    const first = widthOf(pace);
    let nowMs = 0;
    const observe = (tookMs: number) => pace.observe(nowMs, (nowMs += tookMs));
    for (let round = 0; round < 10; round += 1) observe(1);
    expect(widthOf(pace)).toBe(manyUnderWayMax);
    observe(1_000);
    expect(widthOf(pace)).toBe(manyUnderWayMax / 2);
    for (let round = 0; round < 20; round += 1) observe(1_000);
    expect(widthOf(pace)).toBeGreaterThan(0);
    expect(widthOf(pace)).toBeLessThan(first);
  });

  it('leaves room in the client to others, and small values go on beside large ones', () => {
    const large = { operations: 10, bytes: 2 ** 24 };
    const pace = new Pace({ operations: 100, bytes: 2 ** 27 });
    expect(pace.hasRoomBeside({ operations: 1, bytes: 2 ** 20 }, large)).toBe(false);
    expect(pace.hasRoomBeside({ operations: 1, bytes: 200 }, large)).toBe(true);
    const full = new Pace({ operations: 20, bytes: 2 ** 27 });
    expect(full.hasRoomBeside(nothing, large)).toBe(false);
  });
});
