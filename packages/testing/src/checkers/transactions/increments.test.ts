import { describe, expect, it } from '@jest/globals';

import type { Outcome } from '../basic-types.js';
import { checkIncrements, withSumsAsPuts } from './increments.js';
import type { SerialOperation } from './serial-history.js';
import { checkSerialOrder } from './serial-order.js';

/** The time of an operation is also the timestamp of the version that it writes or finds. */
function at(timeMs: number, facts: Partial<SerialOperation>): SerialOperation {
  const times = { beganMs: timeMs, endedMs: timeMs + 0.5 };
  return { name: `#${timeMs}`, kind: 'atomic', outcome: 'ok', reads: [], writes: [], ...times, ...facts };
}

function added(timestamp: number, by: bigint, sum: number): SerialOperation {
  const version = { timestamp, node: 1 };
  return at(timestamp, { writes: [{ key: 'n', by, value: String(sum), ttlMs: 0, version }] });
}

function failed(timeMs: number, by: bigint, outcome: Outcome): SerialOperation {
  return at(timeMs, { outcome, writes: [{ key: 'n', by, value: undefined, ttlMs: 0 }] });
}

function found(timeMs: number, sum: number, timestamp: number): SerialOperation {
  return at(timeMs, {
    reads: [{ key: 'n', entry: { value: String(sum), version: { timestamp, node: 1 } } }],
  });
}

function judge(...history: SerialOperation[]): string[] {
  return [...checkIncrements(history), ...checkSerialOrder(withSumsAsPuts(history), { toleranceMs: 0 })];
}

describe('the checker of increments', () => {
  it('accepts an increment with an unknown outcome, whether or not it is counted', () => {
    const unknown = [added(1, 1n, 1), failed(2, 2n, 'unknown')];
    expect(judge(...unknown, found(3, 3, 2), added(4, 4n, 7), found(5, 7, 4))).toEqual([]);
    expect(judge(...unknown, found(3, 1, 1), added(4, 4n, 5))).toEqual([]);
  });

  it.each([
    ['a lost increment', [added(1, 1n, 1), added(2, 2n, 2)], 'lacks a part'],
    ['an increment that counts twice', [added(1, 1n, 2), failed(2, 2n, 'unknown')], 'has not added its 1'],
    [
      'a refused increment that counts',
      [failed(1, 1n, 'not-applied'), added(2, 2n, 3)],
      'no commit has added',
    ],
    ['a stale read', [added(1, 1n, 1), added(2, 2n, 3), found(3, 1, 1)], 'no serial order'],
  ])('reports %s', (_, history, message) => {
    expect(judge(...history)).toEqual([expect.stringContaining(message)]);
  });
});
