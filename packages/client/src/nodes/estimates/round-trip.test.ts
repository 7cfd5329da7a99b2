import { expect, it } from '@jest/globals';

import { RoundTrip } from './round-trip.js';

it.each([
  { calls: 'one fast call', callsMs: [40, 0.4], ms: 0.4 },
  { calls: 'three slow calls that agree', callsMs: [140, 71, 70, 300, 72], ms: 70 },
  { calls: 'slow calls that vary, as under load', callsMs: [58, 57, 33, 41, 28, 35, 29], ms: undefined },
])('after $calls, the round trip is $ms', ({ callsMs, ms }) => {
  const roundTrip = new RoundTrip();
  for (const callMs of callsMs) roundTrip.observeCall(callMs);
  expect(roundTrip.ms).toBe(ms);
});

it.each([
  { by: 'status calls', observe: (roundTrip: RoundTrip) => roundTrip.observeCall(70), ms: 70 },
  { by: 'operations', observe: (roundTrip: RoundTrip) => roundTrip.observe(70), ms: 2 },
  {
    by: 'a busy client',
    observe: (roundTrip: RoundTrip) => roundTrip.observeCall(70, { isBusy: true }),
    ms: 2,
  },
])('after 16 answers of 70 ms to $by, a round trip of 2 ms is $ms ms', ({ observe, ms }) => {
  const roundTrip = new RoundTrip();
  roundTrip.observeCall(2);
  for (let count = 0; count < 16; count += 1) observe(roundTrip);
  expect(roundTrip.ms).toBe(ms);
});

it('measures a near node again only if all its answers of two seconds were late', () => {
  const roundTrip = new RoundTrip();
  roundTrip.observeCall(2);
  roundTrip.observe(70);
  roundTrip.observe(3);
  expect(roundTrip.takeMeasurement(0)).toBe(false);
  roundTrip.observe(70);
  expect([roundTrip.takeMeasurement(1_000), roundTrip.takeMeasurement(2_000)]).toEqual([false, true]);
});

it('does not measure a node for five seconds after it has said that it gets too many checks', () => {
  const roundTrip = new RoundTrip();
  roundTrip.observeCall(70);
  roundTrip.rest(0);
  expect([roundTrip.takeMeasurement(4_999), roundTrip.takeMeasurement(5_000)]).toEqual([false, true]);
});
