import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import { LinkWindows } from './link-windows.js';

const pieceBytes = 25_000;
const callers = 16;

/** Sixteen callers on each node fetch pieces without pause, over one line with a round trip of 100 ms. */
function busyLine({ mbit, nodes = 1, jitterMs = 0 }: { mbit: number; nodes?: number; jitterMs?: number }) {
  const random = createSeededRandom(1);
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const pieceMs = (pieceBytes * 8) / (mbit * 1_000);
  const line = { answerMs: 100, freeAtMs: 0, jitterMs: 0 };
  const changeJitter = () => {
    line.jitterMs = -jitterMs * Math.log(1 - random.float());
    timers.after(100, changeJitter);
  };
  changeJitter();
  let waitsMs: number[] = [];
  const queueMs = () => Math.max(0, line.freeAtMs - clock.monotonicMs());
  const send = () => {
    waitsMs.push(queueMs());
    line.freeAtMs = clock.monotonicMs() + queueMs() + pieceMs;
    return new Promise<void>((resolve) => timers.after(queueMs() + line.answerMs + line.jitterMs, resolve));
  };
  const fetchForEver = async (windows: LinkWindows) => {
    for (;;) await windows.run(2, callOf(send));
  };
  for (let node = 0; node < nodes; node += 1) {
    // Probes wait in the queue too.
    const windows = new LinkWindows({ clock, timers, farRoundTripMs: () => 100 + queueMs() });
    for (let caller = 0; caller < callers; caller += 1) void fetchForEver(windows);
  }
  const measure = async ({ afterMs, forMs }: { afterMs: number; forMs: number }) => {
    await timers.advanceAsync(afterMs);
    waitsMs = [];
    await timers.advanceAsync(forMs);
    return {
      meanQueueMs: waitsMs.reduce((sum, ms) => sum + ms) / waitsMs.length,
      busyShare: (waitsMs.length * pieceMs) / forMs,
      piecesPerAnswer: (waitsMs.length * (line.answerMs + jitterMs)) / forMs,
    };
  };
  return { line, measure };
}

function callOf(send: () => Promise<void>) {
  return { send, expectedBytes: () => pieceBytes, movedBytes: () => pieceBytes };
}

it.each([
  { mbit: 2, nodes: 1 },
  { mbit: 10, nodes: 1 },
  { mbit: 10, nodes: 3 },
  { mbit: 10, nodes: 1, jitterMs: 20 },
])('background work uses most of the line %j, and keeps its queue short', async (options) => {
  const { meanQueueMs, busyShare } = await busyLine(options).measure({ afterMs: 5_000, forMs: 5_000 });
  expect(meanQueueMs).toBeLessThan(70);
  expect(busyShare).toBeGreaterThan(0.6);
});

it('on a wide line the window opens within five round trips', async () => {
  const { piecesPerAnswer } = await busyLine({ mbit: 100 }).measure({ afterMs: 500, forMs: 500 });
  expect(piecesPerAnswer).toBeGreaterThan(0.9 * callers);
});

it('jitter does not close the window on a wide line', async () => {
  const { measure } = busyLine({ mbit: 100, jitterMs: 50 });
  const { piecesPerAnswer } = await measure({ afterMs: 5_000, forMs: 10_000 });
  expect(piecesPerAnswer).toBeGreaterThan(0.6 * callers);
});

it('the window opens again when answers stay slower without a queue', async () => {
  const { line, measure } = busyLine({ mbit: 100 });
  await measure({ afterMs: 0, forMs: 500 });
  line.answerMs = 400;
  const { piecesPerAnswer } = await measure({ afterMs: 13_000, forMs: 2_000 });
  expect(piecesPerAnswer).toBeGreaterThan(0.9 * callers);
});

it('calls that fail give up their place, and a member that hangs holds up no other', async () => {
  const clock = createManualClock();
  const windows = new LinkWindows({ clock, timers: createManualTimers(clock), farRoundTripMs: () => 10 });
  const hanging = callOf(() => new Promise(() => undefined));
  const failing = callOf(() => Promise.reject(new Error('lost')));
  void windows.run(2, hanging);
  const results = await Promise.allSettled([windows.run(3, failing), windows.run(3, failing)]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});

it.each([
  { failure: 'timeout', tookMs: 5_000, expected: ['first', 'export'] },
  { failure: 'thrown timeout', tookMs: 5_000, expected: ['first', 'export'] },
  { failure: 'refusal', tookMs: 10, expected: ['first', 'repair', 'export'] },
])('after a $failure, only these calls are sent: $expected', async ({ failure, tookMs, expected }) => {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const windows = new LinkWindows({ clock, timers, farRoundTripMs: () => 10 });
  const sent: string[] = [];
  const calls = ['first', 'repair', 'export'].map((name) => {
    const call = callOf(async () => {
      sent.push(name);
      await new Promise<void>((resolve) => timers.after(tookMs, resolve));
      if (failure === 'thrown timeout') throw new Error(failure);
    });
    return windows.run(2, { ...call, movedBytes: () => undefined, isDroppable: name !== 'export' });
  });
  await Promise.all([Promise.allSettled(calls), timers.advanceAsync(20_000)]);
  expect(sent).toEqual(expected);
});
