import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { encodePromise, encodeRecord } from '../../record/encode-record.js';
import { encodeIntent } from '../../record/intent.js';
import { writeU32 } from '../../record/little-endian.js';
import { inspectRecord } from '../../record/record.js';
import {
  checksumOffset,
  flagsOffset,
  remainderFlag,
  totalLengthOffset,
  valueLengthOffset,
  wholeBytes,
  wholeOffset,
} from '../../record/record-layout.js';
import { xxh32 } from '../../record/xxh32.js';
import { hashSliceBytes, verifyAt, verifyInSlices } from './record-words.js';

describe('verifying a record over words', () => {
  it('finds a long record intact, in slices, and no bit of it changed', () => {
    const value = Uint8Array.from({ length: 2 * hashSliceBytes + 1_000 }, (_, index) => (index * 7) & 0xff);
    const record = encodeRecord({
      key: Uint8Array.of(1),
      value,
      version: { timestamp: 77 as never, node: 9 },
    });
    const words = new Int32Array(record.buffer);
    const verify = (end = record.length): { readonly length: number; readonly turns: number } => {
      const slices = verifyInSlices(words, 0, end);
      for (let turns = 0; ; turns += 1) {
        const step = slices.next();
        if (step.done === true) return { length: step.value, turns };
      }
    };
    expect(verify()).toEqual({ length: record.length, turns: 2 });
    expect(verify(record.length - 8)).toEqual({ length: 0, turns: 0 });
    for (const byte of [0, 5, 9, 33, 100, hashSliceBytes + 3, 2 * hashSliceBytes + 4, record.length - 1]) {
      record[byte]! ^= 16;
      expect(verify().length).toBe(0);
      record[byte]! ^= 16;
    }
    expect(verify().length).toBe(record.length);
  });

  it('refuses every flipped bit, as verifying over bytes does', () => {
    const fields = {
      key: Uint8Array.of(1, 2, 3),
      value: Uint8Array.of(4, 5),
      version: { timestamp: 77 as never, node: 9 },
      expiresAtMs: 123,
      operationId: new Uint8Array(16).fill(7),
    };
    const plain = encodeRecord({ ...fields, expiresAtMs: 0, operationId: undefined });
    for (const record of [encodeRecord(fields), plain]) {
      expect(verifyAt(new Int32Array(record.buffer), 0, record.length)).toBe(record.length);
      for (let bit = 0; bit < record.length * 8; bit += 1) {
        const damaged = record.slice();
        damaged[bit >>> 3]! ^= 1 << (bit & 7);
        expect(typeof inspectRecord(damaged, 0)).toBe('string');
        expect(verifyAt(new Int32Array(damaged.buffer), 0, damaged.length)).toBe(0);
      }
    }
  });

  it('agrees with verifying over bytes on damaged records whose checksum is right', async () => {
    const verdicts = new Set<string>();
    const disagreements: string[] = [];
    // The record begins neither at the first word nor at the start of the buffer.
    const bytes = new Uint8Array(256);
    const words = new Int32Array(bytes.buffer, 8);
    for (const record of recordsOfEveryKind()) {
      expect(inspectRecord(record, 0)).toHaveProperty('key');
      for await (const mutant of mutantsOf(record)) {
        const inspected = inspectRecord(withChecksum(mutant), 0);
        const verdict = typeof inspected === 'string' ? inspected : 'valid';
        verdicts.add(verdict);
        bytes.set(mutant, 16);
        if (verifyAt(words, 2, 8 + mutant.length) !== (verdict === 'valid' ? mutant.length : 0))
          disagreements.push(`${Buffer.from(mutant).toString('hex')}: ${verdict}`);
      }
    }
    expect(disagreements).toEqual([]);
    expect([...verdicts]).toEqual(
      expect.arrayContaining([
        'valid',
        'its lengths disagree, or it is cut short',
        'format version 0 is not known',
        'its timestamp is out of range',
        'its expiry is out of range',
        'a tombstone has neither value nor expiry',
        'a remainder has an expiry, and no value',
        'a promise has neither a value nor other flags',
        'an intent has two entries, and no expiry',
        'its version is out of range',
        'it is renewed, but its version is its stamp',
        'key hash mismatch',
        'its padding is not zero',
      ]),
    );
  });
});

/** The keys give every length of padding. One flipped bit makes the expiry 0, or a renewed record's stamp equal to its version. */
function* recordsOfEveryKind(): Generator<Uint8Array> {
  const version = { timestamp: 77 as never, node: 9 };
  const entry = { value: Uint8Array.of(4, 5), version, expiresAtMs: 64 };
  const intent = encodeIntent({ id: { ...version, salt: 1 }, before: entry, after: entry });
  for (let keyBytes = 1; keyBytes <= 8; keyBytes += 1) {
    const key = new Uint8Array(keyBytes).fill(3);
    yield encodeRecord({ key, value: entry.value, version });
    yield encodeRecord({ key, ...entry, operationId: new Uint8Array(16).fill(7) });
    yield encodeRecord({ key, ...entry, stamp: { ...version, node: 8 } });
    yield encodeRecord({ key, value: new Uint8Array(0), version, tombstone: true });
    yield encodeRecord({ key, value: intent, version, hasIntent: true });
    yield encodePromise({ key, ballot: version });

    // The field that only a remainder has takes the room of this record's value.
    const remainder = encodeRecord({ key, ...entry, value: new Uint8Array(wholeBytes) });
    remainder[flagsOffset]! |= remainderFlag;
    writeU32(remainder, valueLengthOffset, 0);
    remainder.set(key, wholeOffset + wholeBytes);
    yield withChecksum(remainder);
  }
}

/** Yields the record with each bit flipped, with each combination of flags, and with a few random bytes replaced. */
async function* mutantsOf(record: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let bit = 0; bit < record.length * 8; bit += 1)
    yield record.with(bit >>> 3, record[bit >>> 3]! ^ (1 << (bit & 7)));
  for (let flags = 0; flags < 256; flags += 1) yield record.with(flagsOffset, flags);
  const edit = fc.tuple(fc.nat(record.length - 1), fc.nat(255));
  for (const edits of await fc.sample(fc.array(edit, { minLength: 2, maxLength: 4 }), { numRuns: 50 }))
    yield edits.reduce((mutant, [offset, byte]) => mutant.with(offset, byte), record);
}

function withChecksum(record: Uint8Array): Uint8Array {
  writeU32(record, checksumOffset, xxh32(record, totalLengthOffset, record.length));
  return record;
}
