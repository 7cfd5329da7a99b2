import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { readLines } from './lines.js';

async function linesOf(
  chunks: readonly Uint8Array[],
  lineBytesMax = 1_000,
): Promise<[number, string | undefined][]> {
  async function* input(): AsyncGenerator<Uint8Array> {
    for (const chunk of chunks) yield await Promise.resolve(chunk);
  }
  const found: [number, string | undefined][] = [];
  for await (const lines of readLines(input(), { lineBytesMax })) {
    for (const { number, bytes } of lines)
      found.push([number, bytes === undefined ? undefined : Buffer.from(bytes).toString()]);
  }
  return found;
}

describe('lines', () => {
  it('are the same however the input is cut', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom('', 'a', 'bc', 'é', '  ', 'long line'), { maxLength: 8 }),
        fc.constantFrom('\n', '\r\n'),
        fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1 }),
        async (texts, end, cuts) => {
          const bytes = Buffer.from(texts.join(end));
          const chunks = [];
          for (let at = 0, i = 0; at < bytes.length; i += 1) {
            const length = cuts[i % cuts.length]!;
            chunks.push(bytes.subarray(at, at + length));
            at += length;
          }
          const expected = texts.map((text, index) => [index + 1, text]).filter(([, text]) => text !== '');
          expect(await linesOf(chunks)).toEqual(expected);
        },
      ),
    );
  });

  it('that are too long come without their bytes', async () => {
    const chunks = ['abc', 'def\nab', 'c\nabcd\n', 'x'].map((text) => Buffer.from(text));
    expect(await linesOf(chunks, 3)).toEqual([
      [1, undefined],
      [2, 'abc'],
      [3, undefined],
      [4, 'x'],
    ]);
  });
});
