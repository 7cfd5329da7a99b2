import { expect, it } from '@jest/globals';
import { statusesBegin } from '@kv/storage';

import { type AnsweringOwner, type EvictionReport, judgeEviction, matcherOf } from './verdict.js';

const sound = { prefixes: ['cache:'], keptBytes: 700, memoryBytesMax: 1_000, isReady: true };
const unknown = { currentBytes: 700, memoryBytesMax: undefined };
const owners = (...reports: (Partial<EvictionReport> | undefined)[]): AnsweringOwner[] =>
  reports.map((report, index) => ({
    member: index + 1,
    report: report && { ...sound, ...report },
    currentBytes: 700,
  }));

it('evicts only under the prefixes that all answering owners name', () => {
  const answering = owners(
    { prefixes: ['c', 'a:'] },
    { prefixes: ['cache:', 'b:'] },
    { prefixes: ['cache:x', 'a:'] },
  );
  expect(judgeEviction(answering, [])?.prefixes).toEqual(['cache:x']);
});

it('evicts nothing while an owner without the flag answers', () => {
  expect(judgeEviction(owners({}, {}, undefined), [])?.prefixes).toEqual([]);
});

it('evicts nothing unless a majority of the owners answers', () => {
  expect(judgeEviction(owners({}), [unknown, unknown])).toBeUndefined();
  expect(judgeEviction(owners({}, {}), [unknown])?.prefixes).toEqual(['cache:']);
});

it('goes by the owner that is fullest for its limit', () => {
  expect(judgeEviction(owners({}, { memoryBytesMax: 500 }, { keptBytes: 800 }), [])?.excessShare).toBe(0.5);
});

it('goes by the last limit of an absent owner, if that is known', () => {
  expect(judgeEviction(owners({}, {}), [{ ...unknown, memoryBytesMax: 500 }])?.excessShare).toBe(0.5);
  expect(judgeEviction(owners({}, {}), [unknown])?.excessShare).toBe(0);
});

it('shrinks a cache that has outgrown an owner that is being rebuilt', () => {
  const [first, second, rebuilding] = owners({}, {}, { isReady: false, keptBytes: 1_400 });
  expect(judgeEviction([first!, second!, { ...rebuilding!, currentBytes: 1_400 }], [])?.excessShare).toBe(
    0.5,
  );
});

it('evicts nothing for an owner that is being rebuilt and still has room', () => {
  const answering = owners({}, {}, { isReady: false, keptBytes: 100, memoryBytesMax: 500 });
  expect(judgeEviction(answering, [])?.excessShare).toBe(0);
});

it('lets an owner that is being rebuilt neither lead nor ask for room for its stale records', () => {
  const verdict = judgeEviction(owners({ isReady: false, keptBytes: 1_000 }, {}, {}), []);
  expect(verdict).toMatchObject({ leader: 2, excessShare: 0 });
});

it('matches keys by their bytes, and no status of a transaction', () => {
  const matches = matcherOf(['cache:', 'ÿ']);
  const keys = ['cache:', 'cache:1', 'ÿ1', 'cache', 'Cache:1', 'my-cache:1'];
  expect(keys.filter((key) => matches(Buffer.from(key)))).toEqual(['cache:', 'cache:1', 'ÿ1']);
  expect(matches(statusesBegin)).toBe(false);
});
