import { describe, expect, it } from '@jest/globals';
import { plusMs, timestampOf } from '@kv/hlc';

import { reservedKeptMs, reservedVersionsMax } from '../../limits/routing.js';
import { NodeClock } from './node-clock.js';
import { TimestampBounds } from './timestamp-bounds.js';

const now = timestampOf(Date.UTC(2026, 0, 1));
const key = Uint8Array.of(1);
const version = (timestamp: number) => ({ timestamp, node: 65_537 });

/** At 0 ms the servers' time is `now`. */
function boundsNow(): TimestampBounds {
  const bounds = new TimestampBounds();
  bounds.observe(new NodeClock(), now, 0);
  return bounds;
}

describe('timestamp bounds (rule *Bounds*)', () => {
  it('put the next write of a key above the highest bound of its abandoned attempts', () => {
    const bounds = boundsNow();
    for (const ms of [300, 400, 200]) bounds.abandon(key, plusMs(now, ms), 0);
    expect(bounds.lower(Uint8Array.of(1), 0)).toBe(plusMs(now, 400));
    expect(bounds.lower(Uint8Array.of(2), 0)).toBe(0);
  });

  it('are dropped only by a write that is acknowledged above them', () => {
    const bounds = boundsNow();
    const upper = plusMs(now, 400);
    bounds.abandon(key, upper, 0);
    bounds.acknowledge(key, upper);
    expect(bounds.lower(key, 0)).toBe(upper);
    bounds.acknowledge(key, upper + 1);
    expect(bounds.lower(key, 0)).toBe(0);
  });

  it('are dropped once server time is more than two seconds past them', () => {
    const bounds = boundsNow();
    bounds.abandon(key, now, 0);
    expect(bounds.lower(key, 2_000)).toBe(now);
    expect(bounds.lower(key, 2_001)).toBe(0);
  });

  it('do not pile up when every write of a fresh key is abandoned', () => {
    const bounds = boundsNow();
    for (let ms = 0; ms < 10_000; ms += 1) {
      bounds.abandon(Buffer.from(String(ms)), plusMs(now, ms + 400), ms);
    }
    expect(bounds.size).toBeLessThan(2_500);
  });

  it('follow the clock of each node, and know its gap to the fastest one', () => {
    const bounds = new TimestampBounds();
    const [right, slow] = [new NodeClock(), new NodeClock()];
    bounds.observe(right, now, 0);
    bounds.observe(slow, plusMs(now, -300), 0);
    const times = [right, slow].map((clock) => bounds.serverTime(100, clock));
    expect(times).toEqual([plusMs(now, 100), plusMs(now, -200)]);
    expect(times.map((time) => bounds.gapToFastestMs(time, 100))).toEqual([0, 300]);
  });

  it('throw as not applied until a node has reported its time', () => {
    expect(() => new TimestampBounds().serverTime(0)).toThrow(
      expect.objectContaining({ code: 'unavailable', outcome: 'not-applied' }),
    );
  });
});

describe('reserved versions (rule *Two-owner writes*)', () => {
  function reserving(...ms: readonly number[]): TimestampBounds {
    const bounds = boundsNow();
    for (const each of ms) bounds.reserve(version(plusMs(now, each)), 0);
    return bounds;
  }

  function takeAll(bounds: TimestampBounds, nowMs = 0): number[] {
    const taken: number[] = [];
    for (;;) {
      const one = bounds.takeReserved(key, nowMs);
      if (one === undefined) return taken;
      taken.push((one.timestamp - now) / 4_096);
    }
  }

  it('are used once each, the greatest first', () => {
    expect(takeAll(reserving(5, 9, 7))).toEqual([9, 7, 5]);
  });

  it('are skipped below the bound of an abandoned attempt, even a forgotten one, but serve other keys', () => {
    const bounds = reserving(5, 9);
    bounds.abandon(key, plusMs(now, 9), 0);
    expect(bounds.takeReserved(key, 0)).toBeUndefined();
    expect(bounds.takeReserved(Uint8Array.of(2), 0)).toEqual(version(plusMs(now, 9)));
    const later = boundsNow();
    later.abandon(key, plusMs(now, 9), 0);
    expect(later.lower(key, 3_000)).toBe(0);
    later.reserve(version(plusMs(now, 9)), 3_000);
    expect(later.takeReserved(key, 3_000)).toBeUndefined();
  });

  it('expire after reservedKeptMs', () => {
    const bounds = reserving(5);
    bounds.reserve(version(plusMs(now, 4)), 1);
    expect(takeAll(bounds, reservedKeptMs)).toEqual([4]);
  });

  it('are limited to the greatest reservedVersionsMax', () => {
    const all = Array.from({ length: reservedVersionsMax + 2 }, (_, index) => index + 1);
    expect(takeAll(reserving(...all.toReversed()))).toEqual(all.slice(2).toReversed());
  });

  it('are not kept if a node sends no version, or an invalid timestamp', () => {
    const bounds = boundsNow();
    bounds.reserve(undefined, 0);
    bounds.reserve(version(2 ** 53), 0);
    expect(bounds.takeReserved(key, 0)).toBeUndefined();
  });
});
