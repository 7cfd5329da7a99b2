import { describe, expect, it } from '@jest/globals';

import { hotKeyWrites, hotSampleOperations } from '../../limits/routing.js';
import { HotKeys, slotOf } from './hot-keys.js';

const written = slotOf(0xffff_ffff);
const other = slotOf(1);

function withWritesInFlight(writes: number) {
  const keys = new HotKeys();
  for (let count = 0; count < writes; count += 1) keys.beginWrite(written);
  /** Issues one sample, in which one of `every` operations is of the written key. Returns whether operations go to the home after it. */
  const sample = (every: number, { isWrite = false } = {}): boolean => {
    const slots = Array.from({ length: hotSampleOperations }, (_, index) =>
      index % every === 0 ? written : other,
    );
    return slots.map((slot) => keys.goesHome(slot, isWrite)).at(-1)!;
  };
  return { keys, sample };
}

describe("operations go to the key's primary", () => {
  it('once many reads meet a write of their key, and no longer once it has ended', () => {
    const { keys, sample } = withWritesInFlight(1);
    expect(sample(100)).toBe(false);
    expect(sample(5)).toBe(true);
    keys.endWrite(written);
    expect(sample(5)).toBe(false);
  });

  it('once many writes meet several writes of their key', () => {
    expect(withWritesInFlight(hotKeyWrites - 1).sample(5, { isWrite: true })).toBe(false);
    expect(withWritesInFlight(hotKeyWrites).sample(5, { isWrite: true })).toBe(true);
  });

  it('until conflicts are much rarer than the rate that turned this on', () => {
    const { sample } = withWritesInFlight(1);
    expect([30, 5, 30, 100, 30].map((every) => sample(every))).toEqual([false, true, true, false, false]);
  });
});
