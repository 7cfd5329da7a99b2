import { describe, expect, it } from '@jest/globals';

import { SizeSample } from './size-sample.js';

const zeros = Buffer.alloc(1_000_000);

/** Each line is the number of a key, and the size of its value or `undefined` for a delete. */
function sampleOf(lines: readonly (readonly [number, number | undefined])[]) {
  const sample = new SizeSample();
  for (const [number, bytes] of lines) {
    const value = bytes === undefined ? undefined : zeros.subarray(0, bytes);
    sample.set({ key: Buffer.from(`${number}`.padStart(8)), value, expiresAtMs: undefined });
  }
  const keys = sample.keys();
  return { keys: keys.length, bytes: keys.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0) };
}

const linesOf = (length: number, bytes: number | undefined, first = 0) =>
  Array.from({ length }, (_, index) => [first + index, bytes] as const);
const memoryOf = (valueBytes: number): number => 1.4 * (32 + 8 + valueBytes) + 16;

describe('the estimate of memory', () => {
  it('counts only the last line of each key', () => {
    const lines = [...linesOf(3, 80_000), ...linesOf(2, 80), ...linesOf(1, undefined, 2)];
    expect(sampleOf(lines)).toEqual({ keys: 2, bytes: 2 * memoryOf(80) });
  });

  it('is within two percent for many small keys, a few large ones and one that is often rewritten', () => {
    const rewrites = Array.from({ length: 500 }, () => [0, 1_000_000] as const);
    const small = linesOf(100_000, 80, 10);
    const { keys, bytes } = sampleOf([...small, ...linesOf(10, 1_000_000), ...rewrites, ...small]);
    expect(Math.abs(bytes / (100_000 * memoryOf(80) + 10 * memoryOf(1_000_000)) - 1)).toBeLessThan(0.02);
    expect(keys).toBeLessThanOrEqual(16_384);
  });
});
