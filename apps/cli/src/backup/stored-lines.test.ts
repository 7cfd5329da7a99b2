import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { bytesField, recordFields } from '../record-line.js';
import { linesBackwards } from './stored-lines.js';

const text = fc
  .array(fc.constantFrom('a', 'é', '\u{1f600}', '"', '\\', '\n', '","value":"', '"}', '{"atMs":'))
  .map((parts) => parts.join(''));
const bytes = fc.oneof(
  text.map((each) => Buffer.from(each)),
  fc.stringMatching(/^[a-z]*$/).map((each) => Buffer.from(each)),
  fc.uint8Array().map((each) => Buffer.from(each)),
);
const record = fc.record({
  key: bytes,
  value: fc.option(bytes, { nil: undefined }),
  expiresAtMs: fc.constantFrom(undefined, 5),
});

it('reads any keys and values as they were written', async () => {
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      const lines = records.map(({ key, value, expiresAtMs }) =>
        value === undefined
          ? { ...bytesField('key', key), tombstone: true }
          : recordFields({ key, value, expiresAtMs }),
      );
      const file = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
      const read = [...linesBackwards(file)].map(
        (line) => line.mark() ?? { ...line.record(), key: line.key() },
      );
      expect(read.reverse()).toEqual(
        records.map((each) => ({ ...each, expiresAtMs: each.value && each.expiresAtMs })),
      );
    }),
    { numRuns: 500 },
  );
});
