import { expect, it } from '@jest/globals';
import type { Version } from '@kv/hlc';
import { hashKey } from '@kv/storage';

import { receiptsMax } from '../../limits.js';
import { decodeReceipts, encodeReceipts } from '../../quorum/receipt.js';
import { ReceiptRing } from './receipt-ring.js';

const key = Buffer.from('k');
const sum = Buffer.from('-9223372036854775808');
const version = (timestamp: number) => ({ timestamp, node: 1 }) as Version;

function receipt(own: number, parent = own - 1, id = own) {
  const operationId = Buffer.alloc(16);
  operationId.writeInt32BE(id, 12);
  return { version: version(own), parent: version(parent), operationId, hadValue: true, sum };
}

const keep = (ring: ReceiptRing, ...receipts: ReturnType<typeof receipt>[]) =>
  ring.keep(encodeReceipts([{ key, receipts }])!);

function follow(ring: ReceiptRing, from: number, more = {}) {
  const { reached, receipts } = ring.follow({
    keyHash: hashKey(key),
    from: version(from),
    lowerBound: 0,
    idHashes: [],
    ...more,
  });
  return { reached: reached.timestamp, receipts: [...decodeReceipts(receipts)] };
}

it('finds only receipts on the chain, in whatever order they came, and none of a try that lost', () => {
  const ring = new ReceiptRing(7);
  keep(ring, receipt(22, 8), receipt(15, 1, 99), receipt(8, 1, 99), receipt(1));
  expect(follow(ring, 22, { idHashes: [99] })).toEqual({ reached: 0, receipts: [receipt(8, 1, 99)] });
  expect(follow(ring, 22, { idHashes: [99], lowerBound: 8 })).toEqual({ reached: 8, receipts: [] });
  expect(follow(ring, 22, { keyHash: 1 }).reached).toBe(22);
});

it.each([1, 3, 16])('forgets exactly the oldest receipts, if they come %d at a time', (count) => {
  const ring = new ReceiptRing(7);
  for (let last = count; last < 50; last += count) {
    keep(ring, ...Array.from({ length: count }, (_, index) => receipt(last - count + 1 + index)));
    expect(follow(ring, last).reached).toBe(Math.max(0, last - 7));
  }
});

it('takes no memory until it has receipts, and never more than 20 MiB', () => {
  const ring = new ReceiptRing();
  follow(ring, 1);
  expect(ring.bytes).toBe(0);
  const bytes = encodeReceipts([{ key, receipts: Array.from({ length: 1_000 }, () => receipt(1)) }])!;
  for (let kept = 0; kept < 2 * receiptsMax; kept += 1_000) ring.keep(bytes);
  expect(follow(ring, 1).reached).toBe(0);
  expect(ring.bytes).toBeLessThanOrEqual(20 * 2 ** 20);
});
