import { expect, it } from '@jest/globals';

import { type ArrivingWrite, hashesOf, HeldKeys } from './held-keys.js';

const key = Uint8Array.of(1);
const id = Uint8Array.of(2);

/** Lets a write meet a hold, and returns the timers that the write has set. */
function arrive(write: Partial<ArrivingWrite>, travelMs: number) {
  const timers = new Map<() => void, number>();
  const after = (ms: number, callback: () => void) => {
    timers.set(callback, ms);
    return () => void timers.delete(callback);
  };
  const keys = new HeldKeys({
    clock: { monotonicMs: () => 0 },
    timers: { after },
    travelMs: () => travelMs,
    onChange: () => undefined,
    onEnd: () => undefined,
  });
  keys.hear({ id, keyHashes: hashesOf([key]), leaseMs: 200, forCommit: false });
  timers.clear();
  const state = { begun: 0 };
  const usual = {
    keys: [{ key }],
    commitId: undefined,
    isUpdate: true,
    timeoutMs: 1_000,
    waitMsMax: Infinity,
  };
  const isHeld = keys.delay({ ...usual, ...write }, () => (state.begun += 1));
  return { keys, timers, state, isHeld };
}

it.each([
  { until: 'half of its time is used', write: {}, travelMs: 0, waitsMs: [500] },
  { until: 'the time that its client allows is used', write: { waitMsMax: 30 }, travelMs: 0, waitsMs: [30] },
  { until: 'the round trips of an update need the rest', write: {}, travelMs: 150, waitsMs: [250] },
  { until: 'those of a put need the rest', write: { isUpdate: false }, travelMs: 300, waitsMs: [400] },
  { until: 'those of a commit need the rest', write: { commitId: id }, travelMs: 100, waitsMs: [200] },
  { until: 'it arrives, if they need all its time', write: {}, travelMs: 200, waitsMs: [] },
])('a write waits until $until', ({ write, travelMs, waitsMs }) => {
  const { timers, isHeld } = arrive(write, travelMs);
  expect([...timers.values()]).toEqual(waitsMs);
  expect(isHeld).toBe(waitsMs.length > 0);
});

it('a write that has gone ahead does not begin again when the hold ends', () => {
  const { keys, timers, state } = arrive({}, 0);
  for (const goAhead of timers.keys()) goAhead();
  keys.endAll();
  expect(state.begun).toBe(1);
});

it('a write leaves no timer when the hold ends', () => {
  const { keys, timers, state } = arrive({}, 0);
  keys.endAll();
  expect([state.begun, timers.size]).toEqual([1, 0]);
});
