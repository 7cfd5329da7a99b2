import { describe, expect, it } from '@jest/globals';

import { checkExport, type FinishedExport } from './exports.js';
import type { SerialOperation } from './serial-history.js';

/** A value is a number, which is also its version. A write of 0 is a delete. */
type Entries = Readonly<Record<string, number>>;

const entryOf = (value: number) => ({ value: String(value), version: { timestamp: value, node: 1 } });

function commit([beganMs, endedMs]: readonly [number, number], entries: Entries, ttlMs = 0): SerialOperation {
  const writes = Object.entries(entries).map(([key, value]) =>
    value === 0 ? { key, ttlMs, value: undefined } : { key, ttlMs, ...entryOf(value) },
  );
  return { name: `commit ${beganMs}`, kind: 'atomic', beganMs, endedMs, outcome: 'ok', reads: [], writes };
}

const refused = (operation: SerialOperation): SerialOperation => ({ ...operation, outcome: 'not-applied' });

/** The export begins at 100, has its first page at 200, and ends at 300. */
function judge(shown: Entries, history: SerialOperation[], facts: Partial<FinishedExport> = {}): string[] {
  const entries = Object.entries(shown).map(([key, value]) => ({ key, entry: entryOf(value) }));
  return checkExport(
    { name: 'the export', prefix: '', beganMs: 100, momentByMs: 200, endedMs: 300, entries, ...facts },
    [commit([0, 1], { a: 1, b: 1 }), ...history],
    { toleranceMs: 0 },
  );
}

type Case = [string, Entries, SerialOperation[]];

describe('an export of one moment', () => {
  it.each<Case>([
    ['hold a commit in flight', { a: 2, b: 2 }, [commit([90, 110], { a: 2, b: 2 })]],
    ['lack a commit in flight', { a: 1, b: 1 }, [commit([90, 110], { a: 2, b: 2 })]],
    ['hold a commit that is refused later', { a: 2, b: 1 }, [refused(commit([90, 110], { a: 2 }))]],
    ['lack a value that expires before its end', { b: 1 }, [commit([10, 20], { a: 2 }, 250)]],
  ])('may %s', (_, shown, history) => {
    expect(judge(shown, history)).toEqual([]);
  });

  it.each<Case>([
    ['half of a commit', { a: 2, b: 1 }, [commit([90, 110], { a: 2, b: 2 })]],
    ['a replaced value', { a: 1, b: 1 }, [commit([10, 20], { a: 2 })]],
    ['a deleted value', { a: 1, b: 1 }, [commit([10, 20], { a: 0 })]],
    ['an expired value', { a: 2, b: 1 }, [commit([10, 20], { a: 2 }, 50)]],
    ['a commit that was refused before', { a: 2, b: 1 }, [refused(commit([10, 20], { a: 2 }))]],
    [
      'a write without the one before it',
      { a: 1, b: 2 },
      [commit([110, 120], { a: 2 }), commit([130, 140], { b: 2 })],
    ],
    ['a write from after its first page', { a: 2, b: 1 }, [commit([210, 220], { a: 2 })]],
    ['a delete from after its first page', { b: 1 }, [commit([210, 220], { a: 0 })]],
  ])('must not show %s', (_, shown, history) => {
    expect(judge(shown, history)).not.toEqual([]);
  });
});

it('an export without a moment may show half of a commit, and lack a key that is deleted meanwhile', () => {
  const history = [commit([210, 220], { a: 0, b: 2 })];
  expect(judge({ b: 1 }, history, { momentByMs: undefined })).toEqual([]);
});

it.each([200, undefined])(
  'an export holds each lasting key of its prefix once (moment: %s)',
  (momentByMs) => {
    const facts = { momentByMs, prefix: 'a' };
    const read = { key: 'a', entry: entryOf(1) };
    expect(judge({ a: 1 }, [], facts)).toEqual([]);
    expect(judge({}, [], facts)).toHaveLength(1);
    expect(judge({ a: 1, b: 1 }, [], facts)).toHaveLength(1);
    expect(judge({}, [], { ...facts, entries: [read, read] })).toHaveLength(1);
  },
);
