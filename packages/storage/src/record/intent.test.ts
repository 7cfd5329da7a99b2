import { describe, expect, it } from '@jest/globals';
import type { Timestamp } from '@kv/hlc';
import { createMemoryFileSystem } from '@kv/testing';
import * as fc from 'fast-check';

import { bytesOf, openOn } from '../../test/engine-harness.js';
import { entryOf, intentOf } from '../../test/intent-harness.js';
import { encodeRecord } from './encode-record.js';
import { encodeIntent, type Intent, readIntent, resolveIntent } from './intent.js';
import { readRecord } from './record.js';

const intent: Intent = {
  id: { timestamp: 0x0102_0304_0506 as Timestamp, node: 0x0003_0001, salt: 0xaabb_ccdd },
  before: {
    value: bytesOf('old'),
    version: { timestamp: 0x11 as Timestamp, node: 2 },
    expiresAtMs: 0x0100_0000_22,
  },
  after: { value: bytesOf('newer'), version: { timestamp: 0x33 as Timestamp, node: 3 }, expiresAtMs: 0x44 },
};
const fields = { key: bytesOf('k'), version: intent.after.version, hasIntent: true };

describe('an intent', () => {
  it('has the same bytes in every release', () => {
    const { bytes, value } = readRecord(encodeRecord({ ...fields, value: encodeIntent(intent) }));
    expect(bytes[21]).toBe(128);
    expect(Buffer.from(value).toString('hex')).toBe(
      [
        ['0605040302010000', '01000300', 'ddccbbaa'],
        ['1100000000000000', '02000000'],
        ['2200000001000000', '04000000'],
        ['4400000000000000', '06000000'],
        ['6f6c64', '6e65776572'],
      ]
        .flat()
        .join(''),
    );
  });

  it('reads back what was encoded, and tells an empty value from a tombstone', async () => {
    const word = fc.integer({ min: 0, max: 0xffff_ffff });
    const version = fc.record({ timestamp: fc.maxSafeNat().map((time) => time as Timestamp), node: word });
    const entry = fc.oneof(
      fc.record({ value: fc.uint8Array({ maxLength: 3 }), version, expiresAtMs: fc.maxSafeNat() }),
      fc.record({ value: fc.constant(undefined), version, expiresAtMs: fc.constant(0) }),
    );
    await fc.assert(
      fc.property(version, word, entry, entry, (began, salt, before, after) => {
        const given = { id: { ...began, salt }, before, after };
        const record = encodeRecord({ ...fields, version: after.version, value: encodeIntent(given) });
        expect(readIntent(readRecord(record))).toEqual(given);
      }),
    );
  });

  it('resolves to a plain record of either entry', () => {
    const before = entryOf('old', 1, 5_000);
    const after = entryOf(undefined, 3);
    const record = readRecord(intentOf('k', { before, after }));
    expect(resolveIntent(record, 'before')).toMatchObject({ ...before, hasIntent: false, tombstone: false });
    expect(resolveIntent(record, 'after')).toMatchObject({ version: after.version, tombstone: true });
  });

  it.each<[string, (value: Uint8Array) => unknown, expiresAtMs?: number]>([
    ['an expiry of its own', () => undefined, 1],
    ['an id that is no timestamp', (value) => (value[7] = 0xff)],
    ['an old version that is no timestamp', (value) => (value[23] = 0xff)],
    ['an expiry out of range', (value) => (value[47] = 0xff)],
    ['a value that reaches beyond its end', (value) => (value[48] = 7)],
    ['bytes behind its values', (value) => (value[36] = 3)],
    ['a tombstone that expires', (value) => ([value[36], value[48]] = [0, 9])],
  ])('is refused with %s, though the checksum is right', async (...[, damage, expiresAtMs]) => {
    const value = encodeIntent(intent);
    damage(value);
    const record = encodeRecord({ ...fields, value, expiresAtMs });
    const { engine } = await openOn(createMemoryFileSystem());
    await engine.allowTransactions();
    expect(() => readRecord(record)).toThrow('an intent has two entries');
    expect(() => engine.apply(record)).toThrow(expect.objectContaining({ code: 'corrupt' }));
  });
});
