import { expect, it } from '@jest/globals';

import type { NodeView, Overview } from '../src/api.js';
import { hitRateOf, type Sample, sampleBetween, sum } from './rates.ts';

const node = (id: string, uptimeMs: number, latencies: readonly number[]) =>
  ({ id, status: { uptimeMs }, activity: { reads: sum(latencies), writes: 0, latencies } }) as NodeView;
const overview = (...nodes: NodeView[]): Overview => ({
  partitions: { withoutQuorum: 0, lackingCopy: 0 },
  findings: [],
  isCheckingQueues: false,
  queues: [],
  epoch: 1,
  clusterId: '',
  self: 'a',
  nowMs: 0,
  latencyBoundsMs: [1, 11],
  nodes,
});

it('takes rates and percentiles from what all nodes did since the last look', () => {
  const before = overview(node('a', 1_000, [0, 0, 900]), node('b', 5_000, [0, 0, 0]));
  const now = overview(node('a', 3_000, [100, 0, 900]), node('b', 7_000, [0, 100, 0]));
  expect(sampleBetween(before, now)).toMatchObject({ reads: 100, p50: 1, p95: 10 });
});

it('shows no negative rate after a restart, and no latency without requests', () => {
  const before = overview(node('a', 9_000, [500, 0, 0]), node('b', 1_000, [7, 0, 0]));
  const now = overview(node('a', 100, [1, 0, 0]), node('b', 2_000, [7, 0, 0]));
  expect(sampleBetween(before, now)).toMatchObject({ reads: 0, p50: null });
});

it('takes the hit rate from the gets of the last minute, and has none without gets', () => {
  const sample = (atMs: number, hits: number, misses: number) => ({ atMs, hits, misses }) as Sample;
  expect(hitRateOf([sample(0, 0, 500), sample(60_000, 90, 0), sample(61_000, 0, 10)])).toBe(0.9);
  expect([hitRateOf([]), hitRateOf([sample(0, 0, 0)])]).toEqual([undefined, undefined]);
});
