import { expect, it } from '@jest/globals';
import { createManualClock, createRecordingLogger } from '@kv/testing';

import { recentRefusalMs, slowLinesPerSecondMax } from '../limits.js';
import { CallMeter, latencyBoundsMs } from './call-meter.js';

it('logs each slow operation without its key, and counts those that would flood the log', () => {
  const [clock, logger] = [createManualClock(), createRecordingLogger()];
  const meter = new CallMeter({ slowMs: 200 }, { clock, logger });
  const totals = meter.totalsOf('kv', 'get');
  const took = (ms: number) =>
    meter.record(totals, { beganAtMs: meter.nowMs() - ms, key: Buffer.from('abc') });
  took(100);
  expect([totals.latencies[latencyBoundsMs.indexOf(100)], logger.entries]).toEqual([1, []]);
  for (let count = 0; count < slowLinesPerSecondMax + 7; count += 1) took(200);
  clock.advance(1_000);
  took(9_000);
  expect(totals.latencies.at(-1)).toBe(1);
  expect(logger.entries).toHaveLength(slowLinesPerSecondMax + 1);
  expect(logger.entries.at(-1)?.fields).toEqual({
    service: 'kv',
    call: 'get',
    durationMs: 9_000,
    keyHash: '32d153ff',
    linesLeftOut: 7,
  });
});

it('counts refusals for load by kind of operation, and calls them recent for a minute', () => {
  const clock = createManualClock();
  const meter = new CallMeter({ slowMs: 0 }, { clock, logger: createRecordingLogger() });
  meter.record(meter.totalsOf('kv', 'commit'), { beganAtMs: 0 }, 'overloaded');
  meter.record(meter.totalsOf('kv', 'put'), { beganAtMs: 0 }, 'memory-full');
  const recent = () => meter.all().filter((totals) => meter.wasRefusedRecently(totals));
  expect(recent()).toMatchObject([{ name: 'commit' }]);
  clock.advance(recentRefusalMs);
  expect(recent()).toEqual([]);
  expect(meter.all().map(({ refusals }) => refusals)).toEqual([1, 0]);
});
