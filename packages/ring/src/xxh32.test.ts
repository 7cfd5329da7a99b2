import { beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import createXxhash, { type XXHashAPI } from 'xxhash-wasm';

import { lastWordFor, xxh32 } from './xxh32.js';

describe('xxh32', () => {
  let reference: XXHashAPI;

  beforeAll(async () => {
    reference = await createXxhash();
  });

  it('equals xxhash-wasm over random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 600 }), (bytes) => {
        expect(xxh32(bytes)).toBe(reference.h32Raw(bytes));
      }),
      { numRuns: 500 },
    );
  });

  it('equals xxhash-wasm at every length and alignment, boundary conditions included', () => {
    const bytes = Uint8Array.from({ length: 1300 }, (_, index) => (index * 151 + (index >>> 3)) & 0xff);
    for (let length = 0; length <= 1200; length += length < 300 ? 1 : 17) {
      for (let start = 0; start < 5; start += 1) {
        const part = bytes.subarray(start, start + length);
        expect(xxh32(part)).toBe(reference.h32Raw(part));
        expect(xxh32(bytes, start, start + length)).toBe(reference.h32Raw(part));
      }
    }
  });

  it('refuses a range outside of the bytes', () => {
    expect(() => xxh32(new Uint8Array(4), 0, 5)).toThrow(RangeError);
    expect(() => xxh32(new Uint8Array(4), 3, 2)).toThrow(RangeError);
  });
});

describe('lastWordFor', () => {
  it('gives some bytes any hash that is wanted', async () => {
    const lengths = fc.constantFrom(4, 8, 12, 20, 40, 1_044);
    const anyBytes = lengths.chain((length) => fc.uint8Array({ minLength: length, maxLength: length }));
    await fc.assert(
      fc.property(anyBytes, fc.integer({ min: 0, max: 0xffff_ffff }), (given, wanted) => {
        const bytes = Buffer.from(given).fill(0, given.length - 4);
        bytes.writeUInt32LE(lastWordFor(wanted, xxh32(bytes)), bytes.length - 4);
        expect(xxh32(bytes)).toBe(wanted);
      }),
    );
  });
});
