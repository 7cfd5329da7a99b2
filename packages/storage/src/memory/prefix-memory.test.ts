import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { tombstoneFlag } from '../record/record-layout.js';
import { walkValues } from './prefix-memory.js';
import { SegmentedMemory } from './segmented-memory.js';

/** Few different bytes make keys share their beginnings. */
const bytesOf = (minLength: number) =>
  fc.array(fc.constantFrom(0, 0xff), { minLength, maxLength: 9 }).map((bytes) => Buffer.from(bytes));
const write = fc.record({ key: bytesOf(1), valueBytes: fc.option(fc.nat(50)), expiresAtMs: fc.nat(1) });

it('each of several prefixes counts its own keys, in whatever order they come', () => {
  const countedPrefixes = ['a:', 'b:', 'c:'].map((prefix) => Buffer.from(prefix));
  const memory = new SegmentedMemory({ partitions: 1, retainTombstones: true, countedPrefixes });
  for (const [index, key] of ['c:1', 'a:1', 'x:1', 'c:2', 'b:1', 'a:2', 'c:3', 'c:3'].entries())
    memory.put(Buffer.from(key), new Uint8Array(5), index + 1, 0, 0);
  // A record of 40 bytes counts 1.4 times, and 16 bytes for the index.
  expect(Array.from(memory.prefixBytes)).toEqual([2 * 72, 72, 3 * 72]);
});

it('the size of a partition follows overwrites and deletes, under any prefix', () => {
  const memory = new SegmentedMemory({
    partitions: 1,
    retainTombstones: true,
    countedPrefixes: [Buffer.from('a:')],
  });
  for (const [index, key] of ['a:1', 'x:1', 'x:2', 'x:2'].entries())
    memory.put(Buffer.from(key), new Uint8Array(5), index + 1, 0, 0);
  memory.put(Buffer.from('x:1'), new Uint8Array(0), 9, 0, tombstoneFlag);
  expect(Array.from(memory.partitionBytes)).toEqual([2 * 40]);
});

it('the tally and the walk both find exactly the values under a prefix, through overwrites and deletes', async () => {
  await fc.assert(
    fc.property(bytesOf(0), fc.array(write, { maxLength: 200, size: 'max' }), (prefix, writes) => {
      const memory = new SegmentedMemory({
        partitions: 1,
        retainTombstones: true,
        countedPrefixes: [prefix],
      });
      const expected = new Set<string>();
      for (const [index, { key, valueBytes, expiresAtMs }] of writes.entries()) {
        if (valueBytes === null) memory.put(key, new Uint8Array(0), index + 1, 0, tombstoneFlag);
        else memory.put(key, new Uint8Array(valueBytes), index + 1, expiresAtMs, 0);
        const isCounted = valueBytes !== null && prefix.equals(key.subarray(0, prefix.length));
        expected[isCounted ? 'add' : 'delete'](key.toString('latin1'));
      }
      const found: string[] = [];
      let foundBytes = 0;
      const walk = walkValues(memory, [prefix], {
        wants: () => true,
        take: ({ key, memoryBytes }) => {
          found.push(key);
          foundBytes += memoryBytes;
        },
      });
      while (walk.step(7));
      expect([found.sort(), foundBytes]).toEqual([[...expected].sort(), memory.prefixBytes[0]]);
    }),
  );
});
