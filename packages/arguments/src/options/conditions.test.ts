import { describe, expect, it } from '@jest/globals';

import { type AnyStore, PrefixedStore } from '../adapters/prefixed-store.js';
import { conditionOf } from './conditions.js';

const version = { timestamp: 5, node: 65_536 };

describe('the condition of a write', () => {
  it.each([
    [{}, undefined],
    [{ ifAbsent: false, keepTtl: false }, undefined],
    [
      { ifAbsent: true, ifVersion: undefined },
      { ifVersion: undefined, keepTtl: false },
    ],
    [
      { ifAbsent: false, ifVersion: version, keepTtl: true },
      { ifVersion: version, keepTtl: true },
    ],
    [Object.create({ ifVersion: version }) as object, { ifVersion: version, keepTtl: false }],
  ])('is read from %j', (options, condition) => {
    expect(conditionOf(options)).toEqual(condition);
  });

  it.each([
    [{ ifVersion: undefined }, /not undefined.*ifAbsent/],
    [{ ifVersion: null }, /not null.*ifAbsent/],
    [{ ifVersion: '5' }, /not string/],
    [{ ifVersion: { value: 'v', version } }, /version of an entry/],
    [{ ifVersion: { timestamp: 0.5, node: 1 } }, /not a version/],
    [{ ifVersion: { timestamp: 5, node: -1 } }, /not a version/],
    [{ ifAbsent: 'yes' }, /true or false/],
    [{ ifAbsent: true, ifVersion: version }, /only one/],
    [{ ifVersion: version, keepTtl: true, ttlMs: 0 }, /keepTtl and ttlMs/],
    [{ ifAbsent: true, keepTtl: true }, /needs ifVersion/],
    [{ keepTtl: true }, /needs ifVersion/],
  ])('is refused in %j', (options, message) => {
    expect(() => conditionOf(options)).toThrow(message);
  });

  it('is refused by a PrefixedStore, which could not tell that it did not hold', async () => {
    const store = new PrefixedStore({ put: () => Promise.resolve() } as unknown as AnyStore, 'p:');
    await expect(store.put('k', 'v', { ifAbsent: true } as object)).rejects.toThrow(/takes no conditions/);
  });
});
