import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { sampleBytesMax } from '../limits.js';
import { groupOf, largestKeys, largestPrefixes } from './key-groups.js';
import { type Item, KeySample } from './key-sample.js';

const random = createSeededRandom(1);

function items(count: number, size: number, keyOf: (index: number) => string): Item[] {
  return Array.from({ length: count }, (_, index) => ({
    key: keyOf(index),
    size,
    draw: random.uint32(),
    isMarked: index % 4 === 0,
  }));
}

function sampleOf(all: readonly Item[], largestMax = 10): KeySample {
  const sample = new KeySample({ largestMax });
  for (const item of all) if (sample.wants(item.size, item.draw)) sample.add(item);
  return sample;
}

const prefixesOf = (sample: KeySample, prefix = '') =>
  largestPrefixes(groupOf(prefix, sample.estimates()), sample.threshold);
const near = (value: number) => (seen: number) => Math.abs(seen / value - 1) < 0.1;

describe('a sample of keys', () => {
  const many = [
    ...items(150_000, 100, (index) => `session:${index}`),
    ...items(3, 1_000_000, (index) => `image/${index}`),
    ...items(50_000, 200, (index) => `order:${index}`),
  ];

  it('is exact while the keys are few', () => {
    const sample = sampleOf(items(100, 10, (index) => `a:${index}`));
    expect(sample.sampled).toBeUndefined();
    expect(prefixesOf(sample)).toMatchObject([{ name: 'a:', count: 100, size: 1_000, markedSize: 250 }]);
  });

  it('estimates many small keys, and counts a few large values among them exactly', () => {
    const sample = sampleOf(many);
    const [sessions, orders, images] = prefixesOf(sample);
    expect(sample.sampled).toBeGreaterThan(2_000);
    expect([sessions!.count, 3 * orders!.count, (4 * sessions!.markedSize) / 100].every(near(150_000))).toBe(
      true,
    );
    expect(images).toMatchObject({ name: 'image/', count: 3, size: 3_000_000 });
    expect(sample.largest.slice(0, 3).map(({ key }) => key)).toEqual(['image/0', 'image/1', 'image/2']);
  });

  it('finds the largest key, even if it is too small a share of the whole to be sampled', () => {
    const sample = sampleOf([
      ...many.slice(0, 150_000),
      { key: 'odd', size: 101, draw: 2 ** 32 - 1, isMarked: false },
    ]);
    expect(sample.largest[0]!.key).toBe('odd');
  });

  it('counts a key once, however many members hold it', () => {
    const merged = new KeySample({ largestMax: 10 });
    for (const member of [0, 1, 2])
      merged.merge(sampleOf(many.filter((_, index) => index % 3 !== member)).toMessage());
    expect(near(many.length)(groupOf('', merged.estimates()).count)).toBe(true);
    expect(prefixesOf(merged).at(-1)).toMatchObject({ name: 'image/', count: 3 });
  });

  it('stays small if the keys are long', () => {
    const message = sampleOf(
      items(5_000, 2_000, (index) => String(index).padEnd(1_024, 'x')),
      0,
    ).toMessage();
    expect(message.items.length * 1_024).toBeLessThan(sampleBytesMax);
  });

  it('calls no key hot that is in the sample only by chance', () => {
    const operations = [...items(100_000, 1, (index) => `cold${index}`), ...items(2_000, 1, () => 'hot')];
    expect(largestKeys(groupOf('', sampleOf(operations, 0).estimates()))).toMatchObject([{ name: 'hot' }]);
  });
});

it('prefixes end at a colon or a slash, and ids within keys are not listed as prefixes', () => {
  const sample = sampleOf([
    ...items(300, 10, (index) => `shop:cart/${index}:items`),
    ...items(100, 10, (index) => `shop:price/${index}`),
    ...items(5, 10, (index) => `flags/${index}`),
    ...items(50, 10, (index) => `plain${index}`),
  ]);
  expect(prefixesOf(sample).map(({ name }) => name)).toEqual([
    'shop:',
    'shop:cart/',
    'shop:price/',
    'flags/',
  ]);
});
