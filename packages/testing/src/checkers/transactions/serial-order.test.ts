import { describe, expect, it } from '@jest/globals';

import type { SerialOperation } from './serial-history.js';
import { checkSerialOrder } from './serial-order.js';

/** A value is a number, which is also its version. 0 stands for an absent key. */
type Entries = Readonly<Record<string, number>>;

const versionOf = (value: number) => ({ timestamp: value, node: 1 });

function operation(
  [beganMs, endedMs]: readonly [number, number],
  { reads = {}, writes = {}, outcome = 'ok' }: { reads?: Entries; writes?: Entries; outcome?: string },
) {
  return {
    ...{ name: `operation ${beganMs}`, kind: 'atomic', beganMs, endedMs, outcome },
    reads: Object.entries(reads).map(([key, value]) => ({
      key,
      entry: value === 0 ? undefined : { value: String(value), version: versionOf(value) },
    })),
    writes: Object.entries(writes).map(([key, value]) => ({
      ...{ key, value: String(value), ttlMs: 0 },
      version: outcome === 'ok' ? versionOf(value) : undefined,
    })),
  } as SerialOperation;
}

const first = operation([0, 1], { writes: { a: 1, b: 1 } });
const judge = (...history: SerialOperation[]) => checkSerialOrder([first, ...history], { toleranceMs: 0 });

describe('one serial order', () => {
  it.each([1, 2])('explains a read beside a commit that finds version %d of both keys', (value) => {
    const commit = operation([10, 20], { reads: { a: 1 }, writes: { a: 2, b: 2 } });
    expect(judge(commit, operation([11, 19], { reads: { a: value, b: value } }))).toEqual([]);
  });

  it.each([1, 2])('explains version %d after a commit whose outcome is unknown', (value) => {
    const commit = operation([10, 20], { writes: { a: 2, b: 2 }, outcome: 'unknown' });
    expect(judge(commit, operation([30, 40], { reads: { a: value, b: value } }))).toEqual([]);
  });

  it('explains a failed check only if its entry may have been replaced by then', () => {
    const refused = {
      ...operation([10, 20], { reads: { a: 1 }, outcome: 'not-applied' }),
      failedKeys: ['a'],
    };
    const write = operation([5, 50], { writes: { a: 2 } });
    expect(judge(refused, write, operation([15, 40], { reads: { a: 1 } }))).toEqual([]);
    expect(judge(refused, write, operation([30, 40], { reads: { a: 1 } }))).toHaveLength(1);
  });

  it.each([
    [
      'half of a commit',
      operation([10, 20], { writes: { a: 2, b: 2 } }),
      operation([11, 19], { reads: { a: 2, b: 1 } }),
    ],
    [
      'half of a commit whose outcome is unknown',
      operation([10, 20], { writes: { a: 2, b: 2 }, outcome: 'unknown' }),
      operation([30, 40], { reads: { a: 2, b: 1 } }),
    ],
    [
      'a lost update',
      operation([10, 20], { reads: { a: 1 }, writes: { a: 2 } }),
      operation([11, 21], { reads: { a: 1 }, writes: { a: 3 } }),
    ],
    [
      'a write skew',
      operation([10, 20], { reads: { a: 1 }, writes: { b: 2 } }),
      operation([11, 21], { reads: { b: 1 }, writes: { a: 2 } }),
    ],
    [
      'a write skew on absent keys',
      operation([10, 20], { reads: { c: 0 }, writes: { d: 2 } }),
      operation([11, 21], { reads: { d: 0 }, writes: { c: 2 } }),
    ],
    ['a stale read', operation([10, 20], { writes: { a: 2 } }), operation([30, 40], { reads: { a: 1 } })],
    [
      'a write that was not applied',
      operation([10, 20], { writes: { a: 2 }, outcome: 'not-applied' }),
      operation([30, 40], { reads: { a: 2 } }),
    ],
  ])('does not explain %s', (_, ...history) => {
    expect(judge(...history)).toHaveLength(1);
  });
});
