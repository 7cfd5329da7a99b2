import { describe, expect, it } from '@jest/globals';
import type { Timestamp } from '@kv/hlc';
import * as fc from 'fast-check';

import { hashKey, partitionOfHash } from './record.js';
import {
  isStatusKey,
  statusesBegin,
  statusKeyOf,
  transactionIdNear,
  transactionOfStatus,
} from './status-key.js';

const id = { timestamp: 0x0102_0304_0506 as Timestamp, node: 0x0003_0001, salt: 0xaabb_ccdd };

describe('the key of a status', () => {
  it('has the same bytes in every release', () => {
    const key = statusKeyOf(id);
    expect(Buffer.from(key).toString('hex')).toBe(`${'ff'.repeat(1_028)}060504030201000001000300ddccbbaa`);
    expect(transactionOfStatus(key)).toEqual(id);
  });

  it('sorts behind the last key that a client can name', () => {
    const first = statusKeyOf({ timestamp: 0 as Timestamp, node: 0, salt: 0 });
    expect(Buffer.compare(Buffer.alloc(1_024, 0xff), statusesBegin)).toBe(-1);
    expect(Buffer.compare(statusesBegin, first)).toBe(-1);
  });

  it('is told from other long keys', () => {
    const others = [Buffer.alloc(1_044, 'x'), Buffer.alloc(1_043, 0xff), Buffer.alloc(1_045, 0xff)];
    expect([statusKeyOf(id), ...others].map(isStatusKey)).toEqual([true, false, false, false]);
  });

  it('lies in the partition of the given key, however many partitions there are', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), fc.maxSafeNat(), fc.integer({ min: 0, max: 16 }), (key, time, bits) => {
        const partitionOf = (of: Uint8Array) => partitionOfHash(hashKey(of), 2 ** bits);
        const near = transactionIdNear(key, { timestamp: time as Timestamp, node: 1 }, 2 ** bits);
        expect(partitionOf(statusKeyOf(near))).toBe(partitionOf(key));
      }),
    );
  });

  it('has another hash for each transaction on one key', () => {
    const ids = [1, 2, 3].map((node) => transactionIdNear(Uint8Array.of(1), { ...id, node }, 1_024));
    expect(new Set(ids.map((each) => hashKey(statusKeyOf(each)))).size).toBe(3);
  });
});
