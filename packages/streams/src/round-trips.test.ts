import { describe, expect, it } from '@jest/globals';

import { Distance } from './round-trips.js';

describe('Distance', () => {
  it('ignores slow round trips among fast ones', () => {
    const distance = new Distance();
    for (const roundTripMs of [300, 20, 21, 900, 45, 20.5]) distance.observe(roundTripMs);
    expect(distance.roundTripMs).toBe(20);
  });

  it('takes the varying delays of a start for no distance', () => {
    const distance = new Distance();
    for (const roundTripMs of [348, 20, 15, 39, 9, 14]) distance.observe(roundTripMs);
    expect(distance.roundTripMs).toBe(0);
  });

  it('tells a likely distance after three round trips that jitter keeps apart', () => {
    const distance = new Distance();
    const likelyMs = [31, 24, 27].map((roundTripMs) => {
      distance.observe(roundTripMs);
      return distance.likelyMs;
    });
    expect([likelyMs, distance.isKnown]).toEqual([[0, 0, 24], false]);
  });

  it('takes no lasting load for distance', () => {
    const distance = new Distance();
    distance.observe(1, { isBusy: true });
    for (let i = 0; i < 100; i += 1) distance.observe(70, { isBusy: true });
    expect(distance.roundTripMs).toBe(1);
  });

  it('follows a peer whose link has become longer', () => {
    const distance = new Distance();
    distance.observe(1);
    for (let i = 0; i < 16; i += 1) distance.observe(70);
    expect(distance.roundTripMs).toBe(70);
  });
});
