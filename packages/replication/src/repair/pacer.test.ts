import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { longLinkBytesPerSecond, yieldBytesPerSecondMin, yieldFactor, yieldMsMax } from '../limits.js';
import { longLinkMs, type PieceSize } from './lookahead.js';
import { createPacer } from './pacer.js';

const mebibyte = 1024 * 1024;

it.each([
  ['only to keep its rate without load', { workMs: 2, bytes: 3 * mebibyte, isLoaded: false }, 1],
  ['for as long as its bytes are worth', { workMs: 2, bytes: 30 * mebibyte, isLoaded: true }, 30],
  ['longer than it worked under load', { workMs: 2, bytes: mebibyte, isLoaded: true }, 2 * yieldFactor],
  ['little after a small piece', { workMs: 20, bytes: yieldBytesPerSecondMin / 500, isLoaded: true }, 2],
  ['briefly after a member that hung', { workMs: 5_000, bytes: mebibyte, isLoaded: true }, yieldMsMax],
])('background work rests %s', async (_how, { workMs, bytes, isLoaded }, restMs) => {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const pacer = createPacer(
    { bytesPerSecondMax: 1_000 * mebibyte, atOnceMax: 1, isUnderLoad: () => isLoaded },
    { clock, timers },
  );
  const endedAtMs = await pacer.run(() => {
    clock.advance(workMs);
    return Promise.resolve({ bytes, result: clock.monotonicMs() });
  });
  const next = pacer.run(() => Promise.resolve({ bytes: 0, result: clock.monotonicMs() }));
  await timers.advanceAsync(1_000);
  expect((await next) - endedAtMs).toBeCloseTo(restMs);
});

it('a transfer and a repair together keep one rate', async () => {
  const clock = createManualClock();
  const ports = { clock, timers: createManualTimers(clock) };
  const pace = { bytesPerSecondMax: 10 * mebibyte, atOnceMax: 1 };
  const repair = createPacer(pace, ports);
  let moved = 0;
  for (const pacer of [repair, createPacer({ ...pace, within: repair }, ports)]) {
    for (let piece = 0; piece < 20; piece += 1)
      void pacer.run(() => Promise.resolve({ bytes: mebibyte, result: (moved += 1) }));
  }
  await ports.timers.advanceAsync(950);
  expect(moved).toBe(10);
});

describe('on a long link', () => {
  const lookaheadBytes = longLinkBytesPerSecond / 10;

  /** Runs 500 pieces that each take 100 ms, and returns the most that were in flight. */
  async function mostInFlight(
    roundTripMs: number,
    piece: { size: PieceSize; replyBytes?: number },
  ): Promise<number> {
    const clock = createManualClock();
    const timers = createManualTimers(clock);
    const pace = {
      bytesPerSecondMax: Infinity,
      atOnceMax: 2,
      longLinkMs: () => longLinkMs({ longestRoundTripMs: roundTripMs }),
    };
    const pacer = createPacer(pace, { clock, timers });
    let inFlight = 0;
    let most = 0;
    const work = async () => {
      inFlight += 1;
      most = Math.max(most, inFlight);
      await new Promise<void>((resolve) => timers.after(100, resolve));
      inFlight -= 1;
      return { bytes: 0, movedBytes: piece.replyBytes, result: undefined };
    };
    const pieces = Array.from({ length: 500 }, () => pacer.run(work, 0, piece.size));
    await timers.advanceAsync(30_000);
    await Promise.all(pieces);
    return most;
  }

  it.each([
    ['known', { size: 20_000 }],
    ['learnt from the replies', { size: 'page', replyBytes: 20_000 }],
  ] as const)(
    'small pieces whose size is %s fill the lookahead, and do not overfill it',
    async (_, piece) => {
      const bytes = (await mostInFlight(100, piece)) * 20_000;
      expect(bytes).toBeGreaterThan(0.8 * lookaheadBytes);
      expect(bytes).toBeLessThanOrEqual(lookaheadBytes);
    },
  );

  it.each([
    ['large pieces', 100, { size: mebibyte }],
    ['pieces with large replies', 100, { size: 'page', replyBytes: mebibyte }],
    ['pieces that are refused', 100, { size: 'page' }],
    ['small pieces on a local network', 0, { size: 100 }],
  ] as const)('%s go two at a time', async (_, roundTripMs, piece) => {
    expect(await mostInFlight(roundTripMs, piece)).toBe(2);
  });
});
