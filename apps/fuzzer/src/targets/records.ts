import { deepEqual, equal } from 'node:assert/strict';

import { hasCode } from '@kv/errors';
import { timestampOf, type Version } from '@kv/hlc';
import {
  countRecords,
  encodeIntent,
  encodePromise,
  encodeRecord,
  type EntryState,
  hashKey,
  readRecords,
  type TransactionId,
} from '@kv/storage';
import type { SeededRandom } from '@kv/testing';

import { mutate, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';

export const nowMs = 1_800_000_000_000;

export function someVersion(random: SeededRandom): Version {
  return { timestamp: timestampOf(nowMs - random.below(1_000)), node: random.uint32() };
}

export function someTransaction(random: SeededRandom): TransactionId {
  return { ...someVersion(random), salt: random.uint32() };
}

export function someIntent(random: SeededRandom): Uint8Array {
  const someEntry = (): EntryState => {
    const value = random.pick([undefined, Buffer.alloc(0), someBytes(random)]);
    return { value, version: someVersion(random), expiresAtMs: value ? random.pick([0, nowMs + 60_000]) : 0 };
  };
  const before = someEntry();
  const after = someEntry();
  const value = encodeIntent({ id: someTransaction(random), before, after });
  return encodeRecord({ key: someBytes(random), value, version: after.version, hasIntent: true });
}

export function someRecord(random: SeededRandom): Uint8Array {
  if (random.below(6) === 0) return someIntent(random);
  const tombstone = random.below(4) === 0;
  return encodeRecord({
    key: someBytes(random),
    value: tombstone ? Buffer.alloc(0) : someBytes(random),
    version: someVersion(random),
    stamp: random.below(3) === 0 ? someVersion(random) : undefined,
    tombstone,
    expiresAtMs: tombstone ? 0 : random.pick([0, nowMs + 60_000]),
    operationId: random.below(2) === 0 ? undefined : Buffer.alloc(16, random.uint32()),
  });
}

export function someRecordOrPromise(random: SeededRandom): Uint8Array {
  if (random.below(5) !== 0) return someRecord(random);
  return encodePromise({ key: someBytes(random), ballot: someVersion(random) });
}

/** Recomputes the checksum of a record or a header. A wrong checksum would stop nearly every case before the later checks. */
export function reseal(bytes: Buffer): Buffer {
  if (bytes.length >= 4) bytes.writeUInt32LE(hashKey(bytes.subarray(4)));
  return bytes;
}

export const isCorrupt = (error: unknown): boolean => hasCode(error, 'corrupt');

/** A record that the reader accepts must equal what the encoder makes of the same fields. */
export const record: Target = {
  cases: 120_000,
  run(random) {
    const damaged = mutate(someRecordOrPromise(random), random);
    const bytes = random.below(8) === 0 ? damaged : reseal(damaged);
    const count = countRecords(bytes);
    const records = unlessRefused(() => readRecords(bytes), isCorrupt);
    if (records === undefined) return false;
    equal(records.length, count);
    for (const each of records.filter(({ isRemainder }) => !isRemainder)) {
      const encoded = each.isPromise
        ? encodePromise({ key: each.key, ballot: each.stamp })
        : encodeRecord(each);
      deepEqual(Buffer.from(encoded), Buffer.from(each.bytes));
    }
    return true;
  },
};
