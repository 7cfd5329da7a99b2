import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { parseRecordLine, recordFields } from '../record-line.js';
import { UsualLineReader } from './usual-line.js';

/** All expiries of the test lie after this time, so the parser leaves them as they are. */
const nowMs = 1e12 - 1;

const texts = ['a', '0', '9', '=', ' ', '"', '\\', '/', '{', '}', ',', '\n', '\t', '\0', '\x7f', 'é', '😀'];
const syntax = ['\\u0041', '\\ud800', '","value":"', '","expiresAtMs":', '\ufeff', '-', '.', 'e'];
const notUtf8 = [[0xff], [0xc3], [0xed, 0xa0, 0x80]];
const part = fc.constantFrom(...[...texts, ...syntax, ...notUtf8].map((each) => Buffer.from(each as string)));
const bytes = fc.array(part, { maxLength: 4 }).map((parts) => Buffer.concat(parts));
const expiresAtMs = fc.option(fc.integer({ min: 1e12, max: 9e12 }), { nil: undefined });
const line = fc
  .record({ key: bytes, value: bytes, expiresAtMs })
  .map((record) => Buffer.from(JSON.stringify(recordFields(record))));
const edit = fc.record({ at: fc.nat(), cut: fc.nat(2), put: fc.option(part, { nil: Buffer.alloc(0) }) });

describe('the reader of usual lines', () => {
  it('agrees with JSON.parse on every line that it takes, damaged ones included', async () => {
    const reader = new UsualLineReader();
    let taken = 0;
    const agrees = fc.property(line, fc.array(edit, { maxLength: 2 }), bytes, (whole, edits, around) => {
      const text = edits.reduce((before, { at, cut, put }) => {
        const offset = at % before.length;
        return Buffer.concat([before.subarray(0, offset), put, before.subarray(offset + cut)]);
      }, whole);
      const record = reader.read(
        Buffer.concat([around, text, around]),
        around.length,
        around.length + text.length,
      );
      if (record === undefined) return;
      taken += 1;
      const { ignoredFields = [], ...parsed } = parseRecordLine(text, nowMs);
      expect([record, []]).toEqual([parsed, ignoredFields]);
    });
    await fc.assert(agrees, { numRuns: 10_000 });
    expect(taken).toBeGreaterThan(1_000);
  });

  it.each([
    '{"key":"k","value":"v","expiresAtMs":1800000000}',
    '{"key":"k","value":"v","expiresAtMs":0800000000000}',
    '{"key":"k","value":"v","tombstone":true}',
    '{"key":"k","value":"v"}{"key":"l","value":"w"}',
    '{"key":"k","value":"v\\"}',
    '{"key":"k","valueBase64":"a"}',
    '{"key":"k","value":"}',
  ])('leaves %s to the parser', (text) => {
    expect(new UsualLineReader().read(Buffer.from(text))).toBeUndefined();
  });

  it('leaves earlier records as they were, however many follow', () => {
    const reader = new UsualLineReader();
    const values = Array.from({ length: 100 }, (_, index) => `${index}"`.repeat(index % 70));
    const records = values.map((value) => reader.read(Buffer.from(JSON.stringify({ key: 'k', value }))));
    expect(records.map((record) => record?.value?.toString())).toEqual(values);
  });
});
