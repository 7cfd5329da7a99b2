import { describe, expect, it, jest } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';
import * as fc from 'fast-check';

import type { StorageEngine } from '../src/engine/engine.js';
import { KeyOrder } from '../src/memory/key-order/key-order.js';
import type { ScanOptions } from '../src/memory/key-order/key-range.js';
import { readRecords } from '../src/record/record.js';
import { bytesOf, openOn, recordOf, textOf } from './engine-harness.js';

// Many small cases: on a busy machine they take longer than the default allows.

const fill = (engine: StorageEngine, keys: readonly string[], order = 1): void => {
  for (let start = 0; start < keys.length; start += 500) {
    const some = keys.slice(start, start + 500);
    engine.apply(Buffer.concat(some.map((key) => recordOf({ key, value: `of ${key}`, order }))));
  }
};

const numbered = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `k${String((index * 7_919) % count).padStart(6, '0')}`);

/** All keys of a range, page by page. */
async function keysOf(engine: StorageEngine, range: ScanOptions, recordsMax: number, between = () => {}) {
  const keys: string[] = [];
  let rest = range;
  for (;;) {
    const page = (await engine.readRange(rest, { recordsMax, bytesMax: 1e6 }))!;
    const records = readRecords(page.records);
    expect(records).toHaveLength(page.count);
    expect(page.count).toBeLessThanOrEqual(recordsMax);
    keys.push(...records.map(({ key }) => textOf(key)));
    if (!page.more) return keys;
    const last = records.at(-1)!.key;
    rest = range.reverse === true ? { ...range, before: last } : { ...range, after: last };
    between();
  }
}

describe('pages of all partitions in key order', () => {
  it('have every key of the range once, in both directions, before and after all keys were sorted', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    const all = numbered(5_000);
    fill(engine, all);
    const sorted = [...all].sort();
    // The first is found by a search, the second is too wide for one, the others are of the order that was made then.
    expect(await keysOf(engine, { prefix: bytesOf('k0012') }, 7)).toEqual(sorted.slice(1_200, 1_300));
    for (let round = 0; round < 2; round += 1) {
      expect(await keysOf(engine, {}, 512)).toEqual(sorted);
      expect(await keysOf(engine, { reverse: true, through: bytesOf('k002000') }, 512)).toEqual(
        sorted.slice(0, 2_001).reverse(),
      );
      expect(await keysOf(engine, { prefix: bytesOf('k0012'), reverse: true }, 7)).toEqual(
        sorted.slice(1_200, 1_300).reverse(),
      );
    }
    await engine.close();
  });

  it('have what is there throughout, while keys come and values change between them', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    const all = numbered(3_000);
    fill(engine, all);
    let count = 0;
    const found = await keysOf(engine, {}, 100, () => {
      count += 1;
      fill(engine, [`k00${count}+`, all[count]!], count + 1);
    });
    expect(found).toEqual([...found].sort());
    const distinct = new Set(found);
    expect(distinct.size).toBe(found.length);
    expect(all.filter((key) => !distinct.has(key))).toEqual([]);
    await engine.close();
  });

  it('show what any range shows of a sorted list', async () => {
    const key = fc.string({ unit: fc.constantFrom('a', 'b', '\u00ff'), minLength: 1, maxLength: 4 });
    const bound = fc.option(key.map(bytesOf), { nil: undefined });
    const ranges = fc.record({
      ...{ prefix: bound, from: bound, after: bound, before: bound, through: bound },
      reverse: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.uniqueArray(key), fc.array(ranges), async (keys, asked) => {
        const { engine } = await openOn(createMemoryFileSystem());
        fill(engine, keys);
        for (const range of asked) {
          const { prefix, from, after, before, through, reverse } = range;
          const expected = keys
            .map((each) => Buffer.from(each))
            .filter((each) => prefix === undefined || each.subarray(0, prefix.length).equals(prefix))
            .filter((each) => from === undefined || each.compare(from) >= 0)
            .filter((each) => after === undefined || each.compare(after) > 0)
            .filter((each) => before === undefined || each.compare(before) < 0)
            .filter((each) => through === undefined || each.compare(through) <= 0)
            .sort((a, b) => (reverse ? b.compare(a) : a.compare(b)));
          const page = (await engine.readRange(range, { recordsMax: 1_000, bytesMax: 1e6 }))!;
          expect(readRecords(page.records).map((record) => textOf(record.key))).toEqual(expected.map(textOf));
        }
        await engine.close();
      }),
      { seed: 24, numRuns: 30 },
    );
  });

  it('are refused to whoever wants few of many, unless all keys are in order', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    fill(engine, numbered(2_000));
    const bounds = { recordsMax: 10, bytesMax: 1e6 };
    expect(await engine.readRange({}, { ...bounds, isFew: true })).toBeUndefined();
    expect(await engine.readRange({ prefix: bytesOf('k0012') }, { ...bounds, isFew: true })).toMatchObject({
      count: 10,
    });
    await engine.readRange({}, bounds);
    expect(await engine.readRange({}, { ...bounds, isFew: true })).toMatchObject({ count: 10, more: true });
    await engine.close();
  });

  it('that are refused leave nothing behind that collects every later key', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    fill(engine, numbered(2_000));
    const observed = jest.spyOn(KeyOrder.prototype, 'changed');
    expect(await engine.readRange({}, { recordsMax: 10, bytesMax: 1e6, isFew: true })).toBeUndefined();
    fill(engine, ['later']);
    expect(observed).not.toHaveBeenCalled();
    observed.mockRestore();
    await engine.close();
  });

  it('come although thousands of keys are added in every turn', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    fill(engine, numbered(2_000));
    const state = { isRead: false };
    void engine.readRange({}, { recordsMax: 1, bytesMax: 1e6 }).then(() => (state.isRead = true));
    for (let turn = 0; turn < 30 && !state.isRead; turn += 1) {
      fill(
        engine,
        numbered(1_100).map((key) => `${turn}${key}`),
      );
      await new Promise(setImmediate);
    }
    expect(state.isRead).toBe(true);
    await engine.close();
  });

  it('are cut at a number of records and of bytes, never before the first', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    fill(engine, ['a', 'b', 'c']);
    const read = (recordsMax: number, bytesMax: number) => engine.readRange({}, { recordsMax, bytesMax });
    expect(await read(2, 1e6)).toMatchObject({ count: 2, more: true });
    expect(await read(3, 1e6)).toMatchObject({ count: 3, more: false });
    expect(await read(3, 1)).toMatchObject({ count: 1, more: true });
    const none = await engine.readRange({ prefix: bytesOf('d') }, { recordsMax: 3, bytesMax: 1 });
    expect(none).toMatchObject({ count: 0, more: false });
    await engine.close();
    await expect(read(1, 1)).rejects.toMatchObject({ code: 'closed' });
  });
});
