import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { groupOf, largestPrefixes, unlistedSizeMax } from './key-groups.js';
import { KeySample } from './key-sample.js';

interface Tenant {
  readonly keys: number;
  readonly keySize: number;
}

const tenantsOf = (count: number, keysOf: (rank: number) => number): Tenant[] =>
  Array.from({ length: count }, (_, index) => ({ keys: Math.ceil(keysOf(index + 1)), keySize: 100 }));

/** Samples the tenants' keys, and compares the list with their true sizes. A tenant's id is its index. */
function usageOf(tenants: readonly Tenant[], seed: number, { outer = '', inner = '' } = {}) {
  const random = createSeededRandom(seed);
  const sample = new KeySample({ largestMax: 10 });
  tenants.forEach(({ keys, keySize: size }, id) => {
    for (let index = 0; index < keys; index += 1) {
      const draw = random.uint32();
      if (sample.wants(size, draw))
        sample.add({ key: `${outer}${id}:${inner}doc${index}`, size, draw, isMarked: false });
    }
  });
  const whole = groupOf('', sample.estimates());
  const listed = largestPrefixes(whole, sample.threshold);
  const ids = listed.map(({ name }) => parseInt(name));
  const sizes = tenants.map(({ keys, keySize }) => keys * keySize);
  return {
    ids,
    errorFactors: listed.map(({ size }, row) => Math.max(size / sizes[ids[row]!]!, sizes[ids[row]!]! / size)),
    largestUnlisted: sizes.reduce((max, size, id) => (ids.includes(id) ? max : Math.max(max, size)), 0),
    bound: unlistedSizeMax(whole, listed, { threshold: sample.threshold }),
    firstLevelBound: unlistedSizeMax(whole, listed, { threshold: sample.threshold, depth: 1 }),
    total: whole.size,
  };
}

describe.each([1, 2])('the list of prefixes, with seed %d', (seed) => {
  const crowd = tenantsOf(2_000, () => 50);

  it.each([
    ['20 equal', 10, tenantsOf(20, () => 5_000)],
    ['400 equal', 0, tenantsOf(400, () => 250)],
    ['2,000 equal', 0, crowd],
    ['200,000 equal', 0, tenantsOf(200_000, () => 3)],
    ['20 Zipf-distributed', 10, tenantsOf(20, (rank) => 30_000 / rank)],
    ['2,000 Zipf-distributed', 7, tenantsOf(2_000, (rank) => 12_000 / rank)],
    ['200,000 Zipf-distributed', 3, tenantsOf(200_000, (rank) => 30_000 / rank)],
  ])(
    'of %s tenants has %d or more rows, each within a factor of two, and bounds the others',
    (_, rowsMin, tenants) => {
      const { ids, errorFactors, largestUnlisted, bound, total } = usageOf(tenants, seed);
      expect(ids.length).toBeGreaterThanOrEqual(rowsMin);
      expect(errorFactors.filter((factor) => factor > 2)).toEqual([]);
      expect(bound).toBeGreaterThanOrEqual(largestUnlisted);
      expect(bound).toBeLessThan(largestUnlisted + 0.025 * total);
    },
  );

  it.each([
    ['many keys', { keys: 1_000, keySize: 100 }],
    ['a few large values', { keys: 2, keySize: 20_000 }],
    ['some values just below the threshold', { keys: 30, keySize: 2_000 }],
  ])('shows only the tenant among 2,000 that is large by %s', (_, large) => {
    expect(usageOf([...crowd, large], seed).ids).toEqual([2_000]);
  });

  it('bounds the tenants within a listed prefix too', () => {
    const { bound } = usageOf([...crowd, { keys: 3_000, keySize: 100 }], seed, { outer: 'tenant:' });
    expect(bound).toBeGreaterThanOrEqual(300_000);
    expect(bound).toBeLessThan(600_000);
  });

  it('bounds the other tenants below the large one, whatever prefixes that one has within', () => {
    const usage = usageOf([...crowd, { keys: 3_000, keySize: 100 }], seed, { inner: 'item:' });
    expect(usage.ids).toEqual([2_000]);
    expect(usage.firstLevelBound).toBeGreaterThanOrEqual(usage.largestUnlisted);
    expect(usage.firstLevelBound).toBeLessThan(300_000);
    expect(usage.bound).toBeGreaterThanOrEqual(300_000);
  });

  it('bounds no prefixes that are too deep to be listed', () => {
    expect(
      usageOf([{ keys: 50_000, keySize: 100 }], seed, { outer: 'cache:https://example.com/api/' }).bound,
    ).toBeUndefined();
  });

  it('shows a small prefix if the list has room for all', () => {
    const { ids, bound } = usageOf(
      tenantsOf(4, (rank) => 100_000 / 6 ** (rank - 1)),
      seed,
    );
    expect([ids, bound]).toEqual([[0, 1, 2, 3], undefined]);
  });

  it('shows ten equal tenants of a store that is counted exactly', () => {
    const { errorFactors, bound } = usageOf(
      tenantsOf(200, () => 2),
      seed,
    );
    expect([errorFactors, bound]).toEqual([Array(10).fill(1), undefined]);
  });
});
