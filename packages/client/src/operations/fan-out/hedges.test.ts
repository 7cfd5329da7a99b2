import { expect, it } from '@jest/globals';

import { Hedges } from './hedges.js';

function record(hedges: Hedges, { count, latencyMs }: { count: number; latencyMs: number }) {
  for (let read = 0; read < count; read += 1) hedges.record(latencyMs);
}

it('the hedge delay follows a lasting change of latency, but not one fast batch', () => {
  const hedges = new Hedges({ isOn: true });
  record(hedges, { count: 10_000, latencyMs: 20 });
  record(hedges, { count: 500, latencyMs: 3 });
  expect(hedges.delayMs()).toBeGreaterThan(20);
  record(hedges, { count: 20_000, latencyMs: 3 });
  expect(hedges.delayMs()).toBeLessThan(4);
  record(hedges, { count: 1_000, latencyMs: 10 });
  expect(hedges.delayMs()).toBeGreaterThan(10);
});
