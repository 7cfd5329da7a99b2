import { expect, it } from '@jest/globals';
import { xxh32 } from '@kv/ring/xxh32';

import { keyTableSlots } from '../../limits/load.js';
import { type KeyEntry, KeyTable } from './key-table.js';

const entryOf = (key: Buffer): KeyEntry => ({ key, hash: 0, sibling: undefined });

const keysOfOneSlot = Array.from({ length: 20 * keyTableSlots }, (_, index) => Buffer.from(`key${index}`))
  .filter((key) => xxh32(key) % keyTableSlots === 0)
  .slice(0, 3);

it.each([0, 1, 2])('keeps the other keys of a slot when entry %d of three is deleted', (deleted) => {
  const table = new KeyTable<KeyEntry>();
  const entries = keysOfOneSlot.map((key) => table.add(entryOf(key)));
  table.delete(entries[deleted]!);
  expect(table.size).toBe(2);
  for (const [index, key] of keysOfOneSlot.entries())
    expect(table.get(key)).toBe(index === deleted ? undefined : entries[index]);
});

it('returns the present entry when a key of a shared slot is added again', () => {
  const table = new KeyTable<KeyEntry>();
  const entries = keysOfOneSlot.map((key) => table.add(entryOf(key)));
  for (const entry of entries) expect(table.add(entryOf(Buffer.from(entry.key)))).toBe(entry);
  expect(table.size).toBe(3);
});

it('does not confuse two keys with the same hash', () => {
  const table = new KeyTable<KeyEntry>();
  const { hash } = table.add(entryOf(Buffer.from('a')));
  expect(table.get(Buffer.from('b'), hash)).toBeUndefined();
});
