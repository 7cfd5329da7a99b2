import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { type KeySelector, SelectorIndex } from './selector-index.js';

const bytes = fc.array(fc.constantFrom(0, 1, 255), { maxLength: 4 }).map((list) => Uint8Array.from(list));
const selector = fc.record({ bytes, isPrefix: fc.boolean() });

function selects({ bytes: wanted, isPrefix }: KeySelector, key: Uint8Array): boolean {
  return Buffer.compare(isPrefix ? key.subarray(0, wanted.length) : key, wanted) === 0;
}

it('finds exactly the items whose selectors select a key, as selectors come and go', async () => {
  const property = fc.property(fc.array(fc.tuple(selector, fc.boolean())), bytes, (added, key) => {
    const index = new SelectorIndex<number>();
    for (const [item, [each]] of added.entries()) index.add(each, item);
    for (const [item, [each, stays]] of added.entries()) if (!stays) index.delete(each, item);
    const wanted = added.flatMap(([each, stays], item) => (stays && selects(each, key) ? [item] : []));
    const within = Uint8Array.from([7, ...key, 0]);
    expect((index.matches(within, 1, 1 + key.length) ?? []).sort((a, b) => a - b)).toEqual(wanted);
    expect(index.isEmpty).toBe(added.every(([, stays]) => !stays));
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});

it('tells keys apart whose hashes are equal', () => {
  // Among so many keys some pairs share a hash of 30 bits.
  const keys = Array.from({ length: 150_000 }, (_, number) => {
    const key = Buffer.alloc(8);
    key.writeInt32LE(Math.imul(number, 0x9e3779b1));
    key.writeInt32LE(Math.imul(number, 0x85ebca6b), 4);
    return key;
  });
  const index = new SelectorIndex<Buffer>();
  for (const key of keys) index.add({ bytes: key, isPrefix: false }, key);
  expect(keys.filter((key) => index.matches(key)?.length !== 1 || index.matches(key)![0] !== key)).toEqual(
    [],
  );
});
