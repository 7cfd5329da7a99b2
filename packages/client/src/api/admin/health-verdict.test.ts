import { expect, it } from '@jest/globals';
import type { DescribeResponse, StatusResponse } from '@kv/proto';

import { verdictOf } from './health-verdict.js';

const ids = ['a', 'b', 'c', 'd'];

/** Judges one partition of `a`, `b` and `c`, of which `c` may be handing its copy to `d`. Only the given nodes answer. */
function judge(answers: Record<string, Partial<StatusResponse>>, { isChanging = false } = {}) {
  const cluster = {
    isChanging,
    replicationFactor: 3,
    members: ids.map((id, index) => ({ id, number: index + 1 })),
    partitions: [{ members: [1, 2, 3], leaving: isChanging ? [3] : [], joining: isChanging ? [4] : [] }],
  } as DescribeResponse;
  const well = { serving: true, memoryBytes: 0, memoryBytesMax: 1, damagedPartitions: [] };
  const statuses = Object.entries(answers).map(
    ([id, status]) => ({ id, ...well, ...status }) as StatusResponse,
  );
  return verdictOf({ cluster, statuses, isPresumedUp: () => false }, 'quorum');
}

it('allows writes with one full disk, and only reads with two', () => {
  expect(judge({ a: {}, b: {}, c: { diskFull: true } }).canWrite).toBe(true);
  expect(judge({ a: {}, b: { diskFull: true }, c: { diskFull: true } })).toEqual({
    canRead: true,
    canWrite: false,
    reason: "all keys have too few replicas for consistency 'quorum': b has a full disk; c has a full disk",
  });
});

it('does not count a replica that is being rebuilt', () => {
  expect(judge({ a: {}, b: { damagedPartitions: [0] } }).canRead).toBe(false);
});

it('needs a majority of the old and of the next owners while a partition moves', () => {
  expect(judge({ a: {}, c: {} }).canRead).toBe(true);
  expect(judge({ a: {}, c: {} }, { isChanging: true }).canRead).toBe(false);
  expect(judge({ a: {}, d: {} }, { isChanging: true }).canRead).toBe(false);
  expect(judge({ a: {}, c: {}, d: {} }, { isChanging: true }).canRead).toBe(true);
});
