import { describe, expect, it } from '@jest/globals';

import type { Result } from '../cluster/result.js';
import { keyFiguresOf } from './cluster-figures.js';
import { resultOf } from './results.fixture.js';

const figureOf = (results: readonly Result[], name: string) =>
  keyFiguresOf(results).find((each) => each.name === name);

const beside = (
  ours: readonly number[],
  theirs: readonly number[],
  system: Result['system'],
  part: Result['part'],
) =>
  ours.flatMap((opsPerSecond, index) => [
    resultOf({ part, round: index + 1, opsPerSecond }),
    resultOf({ part, round: index + 1, system, level: 'one', opsPerSecond: theirs[index]! }),
  ]);

describe('the key figures of a cluster', () => {
  const name = 'put ÷ ioredis SET, 256 in flight, rate';

  it('take ratios within a round, so that a slow round does no harm', () => {
    const results = beside([100, 11, 150], [50, 5, 50], 'ioredis', 'redis');
    expect(figureOf(results, name)).toEqual({ name, median: 2.2, least: 2, most: 3 });
  });

  it('leave out a figure of which only similar loads were measured', () => {
    const others = beside([300], [100], 'ioredis', 'redis').flatMap((result) => [
      { ...result, previous: true },
      { ...result, keyOrder: 'zipf' as const },
      { ...result, part: 'redis-always' as const },
    ]);
    expect(keyFiguresOf(others)).toEqual([]);
  });

  it('divide the latency of a single put by that of a bare round trip', () => {
    const results = [
      resultOf({ part: 'one-in-flight', inFlight: 1, p50Us: 290 }),
      resultOf({ part: 'one-in-flight', inFlight: 1, system: 'grpc-stream', level: 'one', p50Us: 100 }),
    ];
    expect(figureOf(results, 'a single put at level quorum ÷ a bare round trip, p50')?.median).toBe(2.9);
  });

  it('compare goodput under ten times the knee’s load, per CPU-second of the nodes', () => {
    const curve = [
      resultOf({ inFlight: 64, opsPerSecond: 950 }),
      resultOf({ inFlight: 1024, opsPerSecond: 1000 }),
    ];
    const overload = [
      resultOf({ part: 'overload', inFlight: 64, operations: 1000, serverCpuSeconds: 1 }),
      resultOf({ part: 'overload', inFlight: 640, operations: 900, serverCpuSeconds: 1.2 }),
    ];
    const name = 'goodput at ten times the knee’s load ÷ at the knee, per CPU-second of the nodes';
    expect(figureOf([...curve, ...overload], name)?.median).toBe(0.75);
  });
});
