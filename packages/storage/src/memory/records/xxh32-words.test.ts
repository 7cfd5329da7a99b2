import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { xxh32 } from '../../record/xxh32.js';
import { KeyWords } from './key-words.js';
import { PiecewiseXxh32, xxh32Words } from './xxh32-words.js';

describe('xxh32 over words', () => {
  it('equals xxh32 over bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        const padded = new Uint8Array(304).fill(0xa5);
        padded.set(bytes);
        expect(xxh32Words(new Int32Array(padded.buffer), 0, bytes.length) >>> 0).toBe(xxh32(bytes));
        const key = new KeyWords();
        key.load(bytes);
        expect(key.hash >>> 0).toBe(xxh32(bytes));
      }),
    );
  });
});

describe('xxh32 piece by piece', () => {
  it('equals xxh32 in one piece', async () => {
    const pieces = fc.array(fc.nat({ max: 5 }), { maxLength: 6 });
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 600 }), pieces, (bytes, stripesOfPieces) => {
        const padded = new Uint8Array(604).fill(0xa5);
        padded.set(bytes);
        const words = new Int32Array(padded.buffer);
        const hash = new PiecewiseXxh32();
        let done = 0;
        for (const stripes of stripesOfPieces) {
          if (done + 16 * stripes > bytes.length) break;
          hash.add(words, done >>> 2, stripes);
          done += 16 * stripes;
        }
        expect(hash.end(words, done >>> 2, bytes.length - done) >>> 0).toBe(xxh32(bytes));
      }),
      { numRuns: 500 },
    );
  });
});
